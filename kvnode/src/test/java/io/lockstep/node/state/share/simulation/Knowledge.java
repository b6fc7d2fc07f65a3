package io.lockstep.node.state.share.simulation;

import java.util.BitSet;

/**
 * What one site has learned about the writes of one key, by the oracle's numbers. A value is never changed. Unlike the
 * site's row, it forgets nothing.
 *
 * @param live the writes that the site must hold
 * @param gone the writes that somebody has replaced, or that a rule has dropped
 * @param forgotten the deletions that this site has forgotten. A peer may send them again, until a write replaces them
 */
record Knowledge(BitSet live, BitSet gone, BitSet forgotten) {
    static final Knowledge NONE = new Knowledge(new BitSet(), new BitSet(), new BitSet());

    Knowledge with(int write) {
        BitSet more = (BitSet) live.clone();
        more.set(write);
        return new Knowledge(more, gone, forgotten);
    }

    Knowledge without(BitSet writes) {
        return new Knowledge(minus(live, writes), plus(gone, writes), forgotten);
    }

    Knowledge forgetting() {
        return new Knowledge(new BitSet(), gone, plus(forgotten, live));
    }

    Knowledge learning(Knowledge peer) {
        BitSet allGone = plus(gone, peer.gone);
        return new Knowledge(minus(plus(live, peer.live), allGone), allGone, forgotten);
    }

    static BitSet plus(BitSet some, BitSet others) {
        BitSet sum = (BitSet) some.clone();
        sum.or(others);
        return sum;
    }

    static BitSet minus(BitSet some, BitSet others) {
        BitSet rest = (BitSet) some.clone();
        rest.andNot(others);
        return rest;
    }
}
