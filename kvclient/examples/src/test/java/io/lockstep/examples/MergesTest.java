package io.lockstep.examples;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The merge functions of the examples, without a cluster. */
final class MergesTest {
    private static final Cart BEFORE = Cart.EMPTY.with("eggs").with("milk");

    @Test
    void carts_mergedInAnyOrderOrTwice_keepAdditionsAndRemovals() {
        Cart a = BEFORE.without("milk").with("tea");
        Cart b = BEFORE.with("bread");

        assertThat(a.merge(b).items()).containsExactly("bread", "eggs", "tea");
        assertThat(a.merge(b))
                .isEqualTo(b.merge(a))
                .isEqualTo(a.merge(b).merge(b).merge(BEFORE));
    }

    @Test
    void item_addedAgainAfterItsRemoval_survivesAMergeWithOlderCarts() {
        Cart removed = BEFORE.without("milk");

        assertThat(removed.with("milk").merge(removed).merge(BEFORE).items()).contains("milk");
    }

    @Test
    void cart_throughItsCodec_isUnchanged() {
        Cart cart = BEFORE.without("milk");

        assertThat(Cart.CODEC.encode(cart)).asString().isEqualTo("eggs=1 milk=2");
        assertThat(Cart.CODEC.decode(Cart.CODEC.encode(cart))).isEqualTo(cart);
        assertThat(Cart.CODEC.decode(Cart.CODEC.encode(Cart.EMPTY))).isEqualTo(Cart.EMPTY);
    }

    @Test
    void paragraphs_woven_haveEachWordOnceAndInItsPlace() {
        String woven = SplitDocument.weave("the quick fox sleeps", "today the fox never ever sleeps");

        assertThat(woven).isEqualTo("today the quick fox never ever sleeps");
        assertThat(SplitDocument.weave(woven, "the quick fox sleeps")).isEqualTo(woven);
        assertThat(SplitDocument.weave("", "word")).isEqualTo("word");
    }
}
