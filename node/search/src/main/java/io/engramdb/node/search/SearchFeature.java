package io.engramdb.node.search;

import io.engramdb.node.command.CommandError;
import io.engramdb.node.command.CommandFamily;
import io.engramdb.node.command.ModuleInfo;
import io.engramdb.node.config.ConfigTable;
import io.engramdb.node.engine.CatalogKind;
import io.engramdb.node.engine.value.ModuleType;
import io.engramdb.node.engine.value.ValueLimits;
import io.engramdb.node.extension.ServerFeature;
import io.engramdb.node.feature.AuxReader;
import io.engramdb.node.search.definitions.DefinitionCommands;
import io.engramdb.node.search.definitions.Definitions;
import io.engramdb.node.search.definitions.DictionaryCommands;
import io.engramdb.node.search.definitions.DropCommands;
import io.engramdb.node.search.definitions.ParameterCommands;
import io.engramdb.node.search.definitions.RefusedCommands;
import io.engramdb.node.search.definitions.SearchImport;
import io.engramdb.node.search.definitions.SearchParameters;
import io.engramdb.node.search.definitions.SynonymCommands;
import io.engramdb.node.search.fanout.PartServer;
import io.engramdb.node.search.spelling.StoredDictionary;
import io.engramdb.node.search.suggest.SuggestionCommands;
import io.engramdb.node.search.suggest.SuggestionValue;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Registers the {@code FT.*} commands, the index definitions and each shard's indexes. */
public final class SearchFeature implements ServerFeature {

  /** RedisVL refuses versions below 20600, and libraries use FT.HYBRID from 80400 on. */
  @Override
  public ModuleInfo module() {
    return new ModuleInfo("search", 21005, 80800);
  }

  @Override
  public void declareDirectives(ConfigTable.Builder table) {
    SearchParameters.declare(table);
  }

  @Override
  public List<CommandFamily> commands(ValueLimits limits) {
    return List.of(
        new DefinitionCommands(),
        new SynonymCommands(),
        new DictionaryCommands(),
        new SuggestionCommands(),
        new RefusedCommands());
  }

  @Override
  public List<ModuleType> valueTypes() {
    return List.of(SuggestionValue.TYPE);
  }

  @Override
  public List<CatalogKind> catalogKinds() {
    return Stream.concat(Definitions.KINDS.stream(), StoredDictionary.KINDS.stream()).toList();
  }

  @Override
  public Map<String, AuxReader> auxReaders() {
    return SearchImport.auxReaders();
  }

  @Override
  public List<CommandError> replicatedErrors() {
    return SearchImport.replicatedErrors();
  }

  @Override
  public List<byte[][]> translateReplicated(byte[][] words, SourceModules modules) {
    return SearchImport.translate(words, modules);
  }

  @Override
  public List<CommandFamily> install(Host host) {
    SearchNode node = SearchNode.create(host);
    PartServer server =
        new PartServer(node.client().ticker(), node.indexes()::memory, new ShardService(node));
    host.peers().routers().forEach(server::serve);
    host.metrics().sources().add(node.metrics());
    return List.of(
        new ReadCommands(node),
        new CursorCommands(node),
        new SeriesQueries(node),
        new DropCommands(new DocumentDeletion(node)),
        new ParameterCommands(host.config().configuration()));
  }
}
