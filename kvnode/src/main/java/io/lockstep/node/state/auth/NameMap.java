package io.lockstep.node.state.auth;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from names to values, in the order of the names' bytes. It is an AVL tree, and a change copies only
 * the path to its name. So a change takes logarithmic time, and the views of many auth revisions share their users.
 */
final class NameMap<V> {
    private record Node<V>(
            ByteString name,
            V value,
            @Nullable Node<V> left,
            @Nullable Node<V> right,
            int height) {
        Node<V> with(@Nullable Node<V> newLeft, @Nullable Node<V> newRight) {
            return new Node<>(name, value, newLeft, newRight, 1 + Math.max(heightOf(newLeft), heightOf(newRight)));
        }
    }

    private final @Nullable Node<V> root;

    NameMap() {
        this(null);
    }

    private NameMap(@Nullable Node<V> root) {
        this.root = root;
    }

    @Nullable
    V get(ByteString name) {
        Node<V> node = root;
        while (node != null) {
            int order = UserAndRoleNames.ORDER.compare(name, node.name());
            if (order == 0) {
                return node.value();
            }
            node = order < 0 ? node.left() : node.right();
        }
        return null;
    }

    NameMap<V> with(ByteString name, V value) {
        return new NameMap<>(put(root, new Node<>(name, value, null, null, 1)));
    }

    NameMap<V> without(ByteString name) {
        return new NameMap<>(remove(root, name));
    }

    List<V> values() {
        List<V> values = new ArrayList<>();
        collect(root, values);
        return values;
    }

    int height() {
        return heightOf(root);
    }

    private void collect(@Nullable Node<V> node, List<V> values) {
        if (node != null) {
            collect(node.left(), values);
            values.add(node.value());
            collect(node.right(), values);
        }
    }

    private Node<V> put(@Nullable Node<V> node, Node<V> leaf) {
        if (node == null) {
            return leaf;
        }
        int order = UserAndRoleNames.ORDER.compare(leaf.name(), node.name());
        if (order == 0) {
            return leaf.with(node.left(), node.right());
        }
        return order < 0
                ? balanced(node, put(node.left(), leaf), node.right())
                : balanced(node, node.left(), put(node.right(), leaf));
    }

    private @Nullable Node<V> remove(@Nullable Node<V> node, ByteString name) {
        if (node == null) {
            return null;
        }
        int order = UserAndRoleNames.ORDER.compare(name, node.name());
        if (order != 0) {
            return order < 0
                    ? balanced(node, remove(node.left(), name), node.right())
                    : balanced(node, node.left(), remove(node.right(), name));
        }
        Node<V> successor = null;
        for (Node<V> next = node.right(); next != null; next = next.left()) {
            successor = next;
        }
        return successor == null
                ? node.left()
                : balanced(successor, node.left(), remove(node.right(), successor.name()));
    }

    /** Joins two subtrees, whose heights differ by at most two, with the entry between them. */
    private Node<V> balanced(Node<V> middle, @Nullable Node<V> left, @Nullable Node<V> right) {
        if (left != null && left.height() > heightOf(right) + 1) {
            Node<V> inner = left.right();
            return inner != null && inner.height() > heightOf(left.left())
                    ? inner.with(left.with(left.left(), inner.left()), middle.with(inner.right(), right))
                    : left.with(left.left(), middle.with(inner, right));
        }
        if (right != null && right.height() > heightOf(left) + 1) {
            Node<V> inner = right.left();
            return inner != null && inner.height() > heightOf(right.right())
                    ? inner.with(middle.with(left, inner.left()), right.with(inner.right(), right.right()))
                    : right.with(middle.with(left, inner), right.right());
        }
        return middle.with(left, right);
    }

    private static int heightOf(@Nullable Node<?> node) {
        return node == null ? 0 : node.height();
    }
}
