package io.lockstep.examples;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The merge functions of the examples, without a cluster. */
final class MergesTest {
    private static final MergeableCart BEFORE = MergeableCart.EMPTY.with("eggs").with("milk");

    @Test
    void carts_mergedInAnyOrderOrTwice_keepAdditionsAndRemovals() {
        MergeableCart a = BEFORE.without("milk").with("tea");
        MergeableCart b = BEFORE.with("bread");

        assertThat(a.merge(b).items()).containsExactly("bread", "eggs", "tea");
        assertThat(a.merge(b))
                .isEqualTo(b.merge(a))
                .isEqualTo(a.merge(b).merge(b).merge(BEFORE));
    }

    @Test
    void item_addedAgainAfterItsRemoval_survivesAMergeWithOlderCarts() {
        MergeableCart removed = BEFORE.without("milk");

        assertThat(removed.with("milk").merge(removed).merge(BEFORE).items()).contains("milk");
    }

    @Test
    void cart_throughItsCodec_isUnchanged() {
        MergeableCart cart = BEFORE.without("milk");

        assertThat(MergeableCart.CODEC.encode(cart)).asString().isEqualTo("eggs=1 milk=2");
        assertThat(MergeableCart.CODEC.decode(MergeableCart.CODEC.encode(cart))).isEqualTo(cart);
        assertThat(MergeableCart.CODEC.decode(MergeableCart.CODEC.encode(MergeableCart.EMPTY)))
                .isEqualTo(MergeableCart.EMPTY);
    }

    @Test
    void paragraphs_woven_haveEachWordOnceAndInItsPlace() {
        String woven = TwoSiteDocument.weave("the quick fox sleeps", "today the fox never ever sleeps");

        assertThat(woven).isEqualTo("today the quick fox never ever sleeps");
        assertThat(TwoSiteDocument.weave(woven, "the quick fox sleeps")).isEqualTo(woven);
        assertThat(TwoSiteDocument.weave("", "word")).isEqualTo("word");
    }
}
