package io.engramdb.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a class whose tests share the servers and connections of its {@code @BeforeAll} methods.
 * After a failed test they are replaced, so that an unread reply or a stopped node fails no other.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(FixtureRestart.class)
public @interface SharedFixture {}
