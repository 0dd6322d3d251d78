package io.engramdb.node.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.engramdb.node.commands.AllCommands;
import io.engramdb.node.engine.value.ValueLimits;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RequestStateTest {
  @Test
  void everyFlagSurvivesARepetitionAndEndsWithItsRequest() throws IllegalAccessException {
    CommandTable.Builder table = new CommandTable.Builder();
    AllCommands.dataFamilies(new ValueLimits()).forEach(table::include);
    Args get = Args.of("GET".getBytes(UTF_8), new byte[1]);
    LockedCall call = new LockedCall(Objects.requireNonNull(table.build().resolve(get)), get, 0, 1);
    Map<Class<?>, Object> samples =
        Map.of(boolean.class, true, long.class, 1L, LockedCall.class, call);
    for (Field flag : RequestState.class.getFields()) {
      Object sample = Objects.requireNonNull(samples.get(flag.getType()), flag.getName());
      RequestState request = new RequestState();
      request.begin(1);
      flag.set(request, sample);
      request.begin(1);
      assertEquals(sample, flag.get(request), flag.getName());
      request.begin(2);
      assertEquals(flag.get(new RequestState()), flag.get(request), flag.getName());
    }
  }
}
