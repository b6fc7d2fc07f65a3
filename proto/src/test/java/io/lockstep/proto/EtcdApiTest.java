package io.lockstep.proto;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.etcd.jetcd.api.Auth;
import io.etcd.jetcd.api.ElectionOuterClass;
import io.etcd.jetcd.api.JetcdProto;
import io.etcd.jetcd.api.Kv;
import io.lockstep.api.RpcProto;
import io.lockstep.fixtures.EtcdBinary;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that our API is etcd's plus a few fields, so that etcd's clients and servers can't tell the difference. */
class EtcdApiTest {
    /** A method that jetcd defines but etcd does not serve. etcd takes progress requests on the watch stream. */
    private static final List<String> JETCD_ALONE = List.of(
            "method etcdserverpb.Watch.Progress = etcdserverpb.WatchProgressRequest -> etcdserverpb.WatchResponse");

    @Test
    @Tag("full")
    void etcdPart_nextToTheDescriptorsOfARealEtcd_isTheSame() throws Exception {
        Path etcd = EtcdBinary.orSkip(EtcdBinary.Series.V3_7);

        List<FileDescriptorProto> theirs = EtcdDescriptors.apiFiles(etcd);

        assertThat(theirs)
                .extracting(FileDescriptorProto::getPackage)
                .containsExactlyInAnyOrder("etcdserverpb", "mvccpb", "authpb", "v3lockpb", "v3electionpb");
        SortedMap<String, String> ours = LockstepApi.etcdPart();
        assertThat(ApiShape.notIn(ours, ApiShape.of(theirs)))
                .as("etcd has, we don't, apart from a message that only its own log holds")
                .allMatch(part -> part.contains("DowngradeVersionTestRequest"));
        assertThat(ApiShape.notIn(ApiShape.of(theirs), ours))
                .as("we have, etcd doesn't")
                .isEmpty();
    }

    /** jetcd lags behind etcd, so it may lack parts of our API. */
    @Test
    void etcdPart_nextToJetcd_hasAllThatJetcdHas() {
        SortedMap<String, String> theirs = ApiShape.of(Stream.of(
                        JetcdProto.getDescriptor(),
                        Kv.getDescriptor(),
                        Auth.getDescriptor(),
                        io.etcd.jetcd.api.lock.JetcdProto.getDescriptor(),
                        ElectionOuterClass.getDescriptor())
                .map(FileDescriptor::toProto)
                .toList());

        assertThat(theirs).hasSizeGreaterThan(300);
        assertThat(ApiShape.notIn(LockstepApi.etcdPart(), theirs)).containsExactlyElementsOf(JETCD_ALONE);
    }

    /** Released clients depend on these numbers. Fields may be added to the list, but none may change. */
    @Test
    void ownPart_isExactlyTheConsistency() {
        assertThat(LockstepApi.ownPart())
                .containsExactlyInAnyOrderEntriesOf(Map.ofEntries(
                        Map.entry("field etcdserverpb.ResponseHeader.staleness_millis", "1001 optional int64"),
                        Map.entry("field etcdserverpb.ResponseHeader.served", "1002 etcdserverpb.ReadPath"),
                        Map.entry("field etcdserverpb.ResponseHeader.ack_missing", "1003 repeated fixed64"),
                        Map.entry("field etcdserverpb.ResponseHeader.revision_known", "1004 optional bool"),
                        Map.entry("field etcdserverpb.ResponseHeader.standby", "1005 bool"),
                        Map.entry("field etcdserverpb.ResponseHeader.ack_missing_sites", "1006 repeated string"),
                        Map.entry("field etcdserverpb.RangeRequest.max_staleness_millis", "1001 optional uint64"),
                        Map.entry("field etcdserverpb.RangeRequest.min_revision", "1002 int64"),
                        Map.entry("field etcdserverpb.TxnRequest.max_staleness_millis", "1001 optional uint64"),
                        Map.entry("field etcdserverpb.TxnRequest.min_revision", "1002 int64"),
                        Map.entry("field etcdserverpb.LeaseTimeToLiveRequest.min_revision", "1001 int64"),
                        Map.entry("field etcdserverpb.TxnRequest.ack", "1003 etcdserverpb.Ack"),
                        Map.entry("field etcdserverpb.PutRequest.ttl", "1004 int64"),
                        Map.entry("field etcdserverpb.PutResponse.lease", "1001 int64"),
                        Map.entry("field etcdserverpb.PutRequest.ack", "1003 etcdserverpb.Ack"),
                        Map.entry("field etcdserverpb.DeleteRangeRequest.ack", "1003 etcdserverpb.Ack"),
                        Map.entry("field etcdserverpb.WatchCreateRequest.with_timeline", "1001 bool"),
                        Map.entry("field etcdserverpb.WatchResponse.timeline", "1001 fixed64"),
                        Map.entry("field etcdserverpb.WatchResponse.mark", "1002 fixed64"),
                        Map.entry("field etcdserverpb.WatchResponse.auth_revision", "1003 optional uint64"),
                        Map.entry("field etcdserverpb.StatusResponse.lockstep_version", "1001 string"),
                        Map.entry("field etcdserverpb.StatusResponse.feature_level", "1002 uint32"),
                        Map.entry("field etcdserverpb.StatusResponse.known_feature_level", "1003 uint32"),
                        Map.entry("field etcdserverpb.StatusResponse.members_behind", "1004 string"),
                        Map.entry("field etcdserverpb.StatusResponse.archive_lag_millis", "1005 optional int64"),
                        Map.entry("field etcdserverpb.StatusResponse.archive_problem", "1006 string"),
                        Map.entry("field etcdserverpb.StatusResponse.space_warning", "1007 string"),
                        Map.entry("field etcdserverpb.StatusResponse.clock_warning", "1008 string"),
                        Map.entry("field etcdserverpb.StatusResponse.slow_members", "1010 repeated string"),
                        Map.entry("field etcdserverpb.WatchCreateRequest.with_stamps", "1002 bool"),
                        Map.entry("field mvccpb.Event.time_millis", "1001 int64"),
                        Map.entry("field mvccpb.Event.author", "1002 string"),
                        Map.entry("enum etcdserverpb.Ack", ""),
                        Map.entry("value etcdserverpb.Ack.ACK_UNSET", "0"),
                        Map.entry("value etcdserverpb.Ack.ACK_QUORUM", "1"),
                        Map.entry("value etcdserverpb.Ack.ACK_ALL", "2"),
                        Map.entry("value etcdserverpb.Ack.ACK_ACCEPTED", "3"),
                        Map.entry("value etcdserverpb.Ack.ACK_SITES", "4"),
                        Map.entry("enum etcdserverpb.ReadPath", ""),
                        Map.entry("value etcdserverpb.ReadPath.READ_PATH_UNSET", "0"),
                        Map.entry("value etcdserverpb.ReadPath.READ_PATH_LINEARIZABLE", "1"),
                        Map.entry("value etcdserverpb.ReadPath.READ_PATH_STALE", "2"),
                        Map.entry("value etcdserverpb.ReadPath.READ_PATH_BOUNDED", "3"),
                        Map.entry("value etcdserverpb.ReadPath.READ_PATH_MIN_REVISION", "4")));
    }

    @Test
    void shape_ofAnApiWithOneChange_differs() {
        assertChangeIsSeen(
                file -> file.getMessageTypeBuilder(0).getFieldBuilder(0).setNumber(77));
        assertChangeIsSeen(
                file -> file.getMessageTypeBuilder(0).getFieldBuilder(0).setName("other"));
        assertChangeIsSeen(file ->
                file.getMessageTypeBuilder(0).getFieldBuilder(0).setType(FieldDescriptorProto.Type.TYPE_FIXED64));
        assertChangeIsSeen(file ->
                file.getMessageTypeBuilder(0).getFieldBuilder(0).setLabel(FieldDescriptorProto.Label.LABEL_REPEATED));
        assertChangeIsSeen(file -> file.getMessageTypeBuilder(0).removeField(0));
        assertChangeIsSeen(file -> file.addMessageTypeBuilder().setName("Other"));
        assertChangeIsSeen(file -> file.getEnumTypeBuilder(0).getValueBuilder(1).setNumber(77));
        assertChangeIsSeen(file -> file.getServiceBuilder(0).setName("Other"));
        assertChangeIsSeen(file -> file.getServiceBuilder(0).getMethodBuilder(0).setServerStreaming(true));
        assertChangeIsSeen(file -> file.getServiceBuilder(0).getMethodBuilder(0).setClientStreaming(true));
        assertChangeIsSeen(
                file -> file.getServiceBuilder(0).getMethodBuilder(0).setInputType(".etcdserverpb.PutRequest"));
    }

    private static void assertChangeIsSeen(Consumer<FileDescriptorProto.Builder> change) {
        FileDescriptorProto before = RpcProto.getDescriptor().toProto();
        FileDescriptorProto.Builder after = before.toBuilder();
        change.accept(after);
        assertThat(ApiShape.of(List.of(after.build()))).isNotEqualTo(ApiShape.of(List.of(before)));
    }
}
