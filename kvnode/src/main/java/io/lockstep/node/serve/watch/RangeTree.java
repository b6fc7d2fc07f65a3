package io.lockstep.node.serve.watch;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An interval tree that finds all watched ranges that contain a given key. It is implemented as a treap, ordered by the
 * start and then the end of each range. Each node also stores the largest range end in its subtree, so a search can
 * skip subtrees in which all ranges end before the key.
 */
final class RangeTree {
    private static final Comparator<@Nullable ByteString> ENDS =
            Comparator.nullsLast(WatchRange.ORDER); // null means unbounded

    private static final class Node {
        final WatchRange range;
        final WatcherList watchers = new WatcherList();
        final int priority = ThreadLocalRandom.current().nextInt();

        @Nullable
        ByteString largestEnd;

        @Nullable
        Node left;

        @Nullable
        Node right;

        Node(WatchRange range) {
            this.range = range;
            this.largestEnd = range.end();
        }

        void update() {
            largestEnd = range.end();
            if (left != null && ENDS.compare(left.largestEnd, largestEnd) > 0) {
                largestEnd = left.largestEnd;
            }
            if (right != null && ENDS.compare(right.largestEnd, largestEnd) > 0) {
                largestEnd = right.largestEnd;
            }
        }
    }

    private @Nullable Node root;

    void add(Watcher watcher) {
        root = add(root, watcher);
    }

    private static Node add(@Nullable Node node, Watcher watcher) {
        if (node == null) {
            Node leaf = new Node(watcher.range);
            leaf.watchers.add(watcher);
            return leaf;
        }
        int side = compare(watcher.range, node.range);
        if (side == 0) {
            node.watchers.add(watcher);
            return node;
        }
        Node top = node;
        if (side < 0) {
            Node child = add(node.left, watcher);
            node.left = child;
            if (child.priority > node.priority) {
                node.left = child.right;
                child.right = node;
                top = child;
            }
        } else {
            Node child = add(node.right, watcher);
            node.right = child;
            if (child.priority > node.priority) {
                node.right = child.left;
                child.left = node;
                top = child;
            }
        }
        node.update();
        top.update();
        return top;
    }

    void remove(Watcher watcher) {
        root = remove(root, watcher);
    }

    private static @Nullable Node remove(@Nullable Node node, Watcher watcher) {
        if (node == null) {
            throw new IllegalStateException("the watcher's range is not in the tree");
        }
        int side = compare(watcher.range, node.range);
        if (side < 0) {
            node.left = remove(node.left, watcher);
        } else if (side > 0) {
            node.right = remove(node.right, watcher);
        } else {
            node.watchers.remove(watcher);
            if (node.watchers.isEmpty()) {
                return merge(node.left, node.right);
            }
        }
        node.update();
        return node;
    }

    private static @Nullable Node merge(@Nullable Node left, @Nullable Node right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        if (left.priority > right.priority) {
            left.right = merge(left.right, right);
            left.update();
            return left;
        }
        right.left = merge(left, right.left);
        right.update();
        return right;
    }

    private static int compare(WatchRange a, WatchRange b) {
        int byStart = WatchRange.ORDER.compare(a.key(), b.key());
        return byStart != 0 ? byStart : ENDS.compare(a.end(), b.end());
    }

    void forEach(Consumer<Watcher> action) {
        visitAll(root, action);
    }

    private static void visitAll(@Nullable Node node, Consumer<Watcher> action) {
        if (node != null) {
            visitAll(node.left, action);
            node.watchers.forEach(action);
            visitAll(node.right, action);
        }
    }

    /** Returns whether any range contains the key. */
    boolean forEachHolding(ByteString key, Consumer<WatcherList> action) {
        return visit(root, key, action);
    }

    private static boolean visit(@Nullable Node node, ByteString key, Consumer<WatcherList> action) {
        if (node == null || (node.largestEnd != null && WatchRange.ORDER.compare(key, node.largestEnd) >= 0)) {
            return false;
        }
        boolean found = visit(node.left, key, action);
        if (WatchRange.ORDER.compare(node.range.key(), key) > 0) {
            return found; // the ranges in the right subtree also start after the key
        }
        if (node.range.contains(key)) {
            action.accept(node.watchers);
            found = true;
        }
        return visit(node.right, key, action) || found;
    }
}
