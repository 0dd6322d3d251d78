/**
 * Moves slots from one shard of a cluster to another while clients go on.
 *
 * <p>The shard that takes them does the work. Its log says that they are <em>arriving</em>; it
 * copies their keys as a replica would, and follows every change. When it is close behind, the
 * other shard <em>releases</em> them: its log says that they are leaving, and it answers nobody
 * about their keys from then on. That very record ends what there is to follow. Then the log here
 * says that they are <em>taken</em>, and the other one, once it has been told, forgets them. Each
 * step is committed before the next one begins, so at no time two shards have a slot, whoever dies.
 *
 * <p>If the work ends early, also with the primary that did it, whoever is primary next finds in
 * its log how far it was, and says the last word to the other shard: <em>taken</em>, or that it may
 * <em>reclaim</em> the slots, whose keys it has kept. Each move has an id, so a word that comes
 * late means no other move. Start with {@link io.engramdb.node.resharding.SlotMover}.
 */
@NullMarked
package io.engramdb.node.resharding;

import org.jspecify.annotations.NullMarked;
