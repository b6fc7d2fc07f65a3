package io.lockstep.client.internal.batch;

import io.lockstep.node.rpc.batch.DuplicateResultRebuilder;
import io.lockstep.node.rpc.batch.RequestIdCodec;
import io.lockstep.node.state.apply.ApplyListener;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.apply.StateConfig;
import io.lockstep.node.state.apply.StateLimits;
import io.lockstep.node.state.auth.AuthEvent;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.writer.DeduplicationLimits;
import io.lockstep.node.state.writer.DeduplicationSummary;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.log.NumberedBatch;
import io.lockstep.proto.log.Origin;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.log.WriterRecord;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.TimelineLists;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.BatchResponse;
import io.lockstep.proto.write.Write;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A real replicated state with a tiny table of writers, whose log is a method call. */
final class SimulatedStore implements ApplyListener, AutoCloseable {
    static final DeduplicationLimits LIMITS = new DeduplicationLimits(3, 300, 1_000);

    private final Path folder;
    private final List<CommandResult> results = new ArrayList<>();
    private final ReplicatedState state;
    private long index;
    private final long timeline;

    SimulatedStore(Path folder) {
        this.folder = folder;
        StateLimits usual = StateLimits.defaults();
        StateLimits limits = new StateLimits(usual.batch(), usual.flush(), usual.memory(), usual.maintenance(), LIMITS);
        state = ReplicatedState.open(new StateConfig(folder.resolve("state"), 1, 1, 1, List.of(), limits), this);
        run(Command.newBuilder()
                        .setSetSite(SetSite.newBuilder()
                                .setBegin(Timeline.newBuilder().setId(7))))
                .requireAccepted();
        timeline = TimelineLists.newestId(state.site().getTimelinesList());
    }

    CommandResult run(Command.Builder command) {
        command.setOrigin(Origin.newBuilder().setMemberId(1).setBootId(1));
        byte[] batch = CommandBatch.newBuilder()
                .setFeatureLevel(3)
                .addCommands(command)
                .build()
                .toByteArray();
        state.apply(
                ++index,
                1,
                ByteBuffer.allocate(1 + batch.length).put((byte) 1).put(batch).flip());
        state.endOfBatch();
        return results.remove(0);
    }

    String ticket() {
        return RequestIdCodec.ticket(timeline, deduplication().position());
    }

    DeduplicationSummary deduplication() {
        return state.deduplication();
    }

    long revision() {
        return state.revision();
    }

    /** @throws KvException if the whole batch is refused */
    BatchResponse execute(BatchRequest request, String user) {
        NumberedBatch.Builder batch = RequestIdCodec.numbered(request);
        request.getWritesList().forEach(write -> batch.addWritesBuilder().setCommand(command(write)));
        CommandResult result = run(Command.newBuilder().setUser(user).setBatch(batch));
        result.requireAccepted();
        if (!(result.response() instanceof WriterRecord known)) {
            return (BatchResponse) result.response();
        }
        BatchResponse.Builder again = BatchResponse.newBuilder().setRepeated(true);
        try (ReadView view = state.acquireView()) {
            for (int at = 0; at < known.getOutcomesCount(); at++) {
                again.addResults(DuplicateResultRebuilder.of(
                        request.getWrites(at),
                        known.getOutcomes(at),
                        range -> view.range(range).toResponse()));
            }
        }
        return again.build();
    }

    private static Command.Builder command(Write write) {
        Command.Builder command = Command.newBuilder();
        return write.hasPut()
                ? command.setPut(write.getPut())
                : write.hasAdd()
                        ? command.setAdd(write.getAdd())
                        : write.hasTxn()
                                ? command.setTxn(write.getTxn())
                                : command.setDeleteRange(write.getDeleteRange());
    }

    /** Continues from a snapshot, as a member does that was away. */
    void installSnapshot() {
        Path snapshot = folder.resolve("snapshot-" + ++index);
        state.checkpoint(snapshot);
        state.install(snapshot);
    }

    @Override
    public void onResults(List<CommandResult> applied) {
        applied.forEach(result -> result.delivered().run());
        results.addAll(applied);
    }

    @Override
    public void onViewPublished(ReadView view) {}

    @Override
    public void onAuthEvents(List<AuthEvent> events) {}

    @Override
    public void onStateReplaced(long appliedIndex) {}

    @Override
    public void close() {
        state.close();
    }
}
