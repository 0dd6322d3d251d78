package io.engramdb.node.search;

import io.engramdb.node.base.Bytes;
import io.engramdb.node.command.Args;
import io.engramdb.node.command.ExecutionContext;
import io.engramdb.node.search.live.Answer;
import io.engramdb.node.search.live.ShardIndexes;
import io.engramdb.node.search.model.Field;
import io.engramdb.node.search.model.FieldType;
import io.engramdb.node.search.model.IndexDefinition;
import io.engramdb.node.search.model.QueryBudget;
import io.engramdb.node.search.model.SearchErrors;
import io.engramdb.node.search.results.PartReader;
import io.engramdb.node.search.results.PartWriter;
import io.engramdb.node.search.results.ReplyShape;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** FT.TAGVALS: the distinct tags of a field, in order. */
record TagValuesOperation(ShardIndexes indexes, IndexDefinition index, Field field)
    implements Operation<List<Bytes>> {

  static TagValuesOperation parse(ShardIndexes indexes, IndexDefinition index, Args args) {
    Field field = index.field(args.bytes(2).toString());
    if (field == null) {
      throw SearchErrors.of("No such field");
    }
    if (!(field.type() instanceof FieldType.Tag)) {
      throw SearchErrors.of("Not a tag field");
    }
    return new TagValuesOperation(indexes, index, field);
  }

  @Override
  public CompletableFuture<Answer<List<Bytes>>> run(QueryBudget budget) {
    return indexes.tagValues(index, field, budget);
  }

  @Override
  public List<Bytes> runInline(ExecutionContext context, QueryBudget budget) {
    return indexes.tagValuesInline(index, field, budget);
  }

  @Override
  public byte[] encode(List<Bytes> part, QueryBudget budget) {
    PartWriter out = new PartWriter(budget);
    out.integer(part.size());
    part.forEach(out::bytes);
    return out.finish();
  }

  @Override
  public List<Bytes> decode(byte[] encoded, QueryBudget budget) {
    PartReader in = new PartReader(encoded, budget);
    List<Bytes> tags = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      tags.add(in.bytes());
    }
    in.finish();
    return tags;
  }

  @Override
  public Reply merge(List<List<Bytes>> parts, QueryBudget budget) {
    budget.reserve(2L * Long.BYTES * parts.stream().mapToLong(List::size).sum());
    // The sort merges the parts, which are in order, and then equal tags are neighbours.
    List<Bytes> tags = parts.stream().flatMap(List::stream).sorted().distinct().toList();
    return (reply, shape) -> {
      if (shape == ReplyShape.MAPS) {
        reply.set(tags.size());
      } else {
        reply.array(tags.size());
      }
      tags.forEach(tag -> reply.bulk(tag.array()));
    };
  }
}
