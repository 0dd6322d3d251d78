package io.engramdb.node.region;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Logs and peers contain these names, and omit the key. An addition needs a feature version. */
class OperationCommandTest {
  private static final String STORED =
      """
      incr decr incrby decrby incrbyfloat increx append setrange setbit bitfield pfadd pfmerge
      pfdebug set getdel delex delifeq expire pexpire expireat pexpireat persist getex touch hset
      hmset hsetnx hincrby hincrbyfloat hdel hgetdel hexpire hpexpire hexpireat hpexpireat
      hpersist hgetex hsetex sadd srem spop zadd zincrby zrem zremrangebyrank zremrangebyscore
      zremrangebylex geoadd lpush rpush lpushx rpushx linsert lset lrem ltrim lpop rpop xadd xdel
      xtrim xsetid xgroup restore json.set json.merge json.del json.forget json.numincrby
      json.nummultby json.toggle json.strappend json.arrappend json.arrinsert json.arrpop
      json.arrtrim json.clear bf.reserve bf.add bf.madd bf.insert bf.loadchunk
      cf.reserve cf.add cf.addnx cf.insert cf.insertnx cf.del cf.compact cms.initbydim
      cms.initbyprob cms.incrby topk.reserve topk.incrby tdigest.create tdigest.add tdigest.reset
      arset armset arinsert arring arseek ardel ardelrange
      ts.create ts.alter ts.add ts.madd ts.incrby ts.decrby ts.del ts._load
      """;

  @Test
  void theTableYieldsTheCommandsOfStoredOperations() {
    assertEquals(new TreeSet<>(List.of(STORED.strip().split("\\s+"))), names(_ -> true));
  }

  @Test
  void theKeyIsTheFirstArgumentOrFollowsASubcommand() {
    assertEquals(Set.of("pfdebug", "xgroup"), names(command -> command.keyWord() == 2));
    assertEquals(
        names(command -> command.keyWord() != 2), names(command -> command.keyWord() == 1));
  }

  private static Set<String> names(Predicate<OperationCommand> condition) {
    Set<String> names = new TreeSet<>();
    OperationCommand.all().stream()
        .filter(condition)
        .forEach(command -> names.add(new String(command.nameBytes(), US_ASCII)));
    return names;
  }
}
