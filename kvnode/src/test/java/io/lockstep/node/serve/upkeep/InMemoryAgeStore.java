package io.lockstep.node.serve.upkeep;

final class InMemoryAgeStore implements RetentionAgeStore {
    private long[] numbers = {};

    @Override
    public long[] read() {
        return numbers;
    }

    @Override
    public void write(long[] next) {
        numbers = next;
    }
}
