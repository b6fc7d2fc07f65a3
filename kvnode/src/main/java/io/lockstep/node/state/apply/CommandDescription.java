package io.lockstep.node.state.apply;

import com.google.protobuf.ByteString;
import io.lockstep.api.auth.Permission;
import io.lockstep.api.auth.Role;
import io.lockstep.api.auth.User;
import io.lockstep.node.state.share.SharedPrefixLookup;
import io.lockstep.proto.log.CommandOrBuilder;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteUsers;
import io.lockstep.proto.text.ShellQuoting;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Describes a command in text, for the audit trail and the security log. Values and passwords never appear in a
 * description. Two changes that differ in anything else have different descriptions.
 *
 * <p>Scripts parse these descriptions, so any new detail must be added at the end.
 */
public final class CommandDescription {
    private static final ByteString NUL = ByteString.copyFrom(new byte[1]);

    private CommandDescription() {}

    /** Returns a text such as "user grant role". */
    public static String action(CommandOrBuilder command) {
        return lower(command.getCommandCase());
    }

    /** Returns the details of a change of users, roles, members or sites; empty for any other command. */
    public static Optional<String> ofAccessChange(CommandOrBuilder c) {
        return Optional.ofNullable(
                switch (c.getCommandCase()) {
                    case ADD_MEMBER ->
                        urls(c.getAddMember().getPeerUrlsList()) + " --id "
                                + Long.toHexString(c.getAddMember().getMemberId())
                                + flag(c.getAddMember().getLearner(), "learner");
                    case REMOVE_MEMBER -> Long.toHexString(c.getRemoveMember().getMemberId());
                    case UPDATE_MEMBER ->
                        Long.toHexString(c.getUpdateMember().getMemberId()) + " "
                                + list(c.getUpdateMember().getPeerUrlsList());
                    case PROMOTE_MEMBER -> Long.toHexString(c.getPromoteMember().getMemberId());
                    case AUTH_ENABLE, AUTH_DISABLE -> "";
                    case USER_ADD ->
                        word(c.getUserAdd().getName())
                                + (c.getUserAdd().getOptions().getNoPassword()
                                        ? " --no-password"
                                        : flag(
                                                c.getUserAdd()
                                                        .getHashedPassword()
                                                        .isEmpty(),
                                                "empty-password"));
                    case USER_CHANGE_PASSWORD ->
                        word(c.getUserChangePassword().getName())
                                + flag(
                                        c.getUserChangePassword()
                                                .getHashedPassword()
                                                .isEmpty(),
                                        "empty-password");
                    case USER_DELETE -> word(c.getUserDelete().getName());
                    case USER_GRANT_ROLE ->
                        word(c.getUserGrantRole().getUser()) + " "
                                + word(c.getUserGrantRole().getRole());
                    case USER_REVOKE_ROLE ->
                        word(c.getUserRevokeRole().getName()) + " "
                                + word(c.getUserRevokeRole().getRole());
                    case ROLE_ADD -> word(c.getRoleAdd().getName());
                    case ROLE_DELETE -> word(c.getRoleDelete().getRole());
                    case ROLE_GRANT_PERMISSION ->
                        word(c.getRoleGrantPermission().getName()) + " "
                                + permission(c.getRoleGrantPermission().getPerm());
                    case ROLE_REVOKE_PERMISSION ->
                        word(c.getRoleRevokePermission().getRole()) + " "
                                + permittedRange(
                                        c.getRoleRevokePermission().getKey(),
                                        c.getRoleRevokePermission().getRangeEnd());
                    case COPY_USERS -> users(c.getCopyUsers().getUsers());
                    case SET_SITE -> c.getSetSite().hasLearn() ? null : siteChange(c.getSetSite());
                    case CHANGE_SHARE -> shareChange(c.getChangeShare());
                    case PUT, DELETE_RANGE, TXN, ADD, RESOLVE, BATCH, MERGE_PAGE, FOLLOW, PLACE, INHERIT, TEND_SHARE ->
                        null;
                    case LEASE_GRANT, LEASE_REVOKE, RENEW_LEASES, EXPIRE_LEASE, COMPACTION, ALARM, LOG_IN -> null;
                    case PUBLISH_MEMBER, ADVANCE_MEMBER, FORGET_WRITERS, COMMAND_NOT_SET -> null;
                });
    }

    /** Formats a range in the syntax that {@code kv del} accepts. */
    public static String range(ByteString key, ByteString end) {
        return key.equals(NUL) && end.equals(NUL) ? "'' --prefix" : permittedRange(key, end);
    }

    /** Writes a range that always begins with its stored key. */
    private static String permittedRange(ByteString key, ByteString end) {
        if (end.isEmpty()) {
            return word(key);
        }
        if (end.equals(NUL)) {
            return word(key) + " --from-key";
        }
        return word(key) + " " + (end.equals(SharedPrefixLookup.rangeEnd(key)) ? "--prefix" : notAnOption(word(end)));
    }

    private static String permission(Permission permission) {
        return permission.getPermType() + " " + permittedRange(permission.getKey(), permission.getRangeEnd());
    }

    private static String users(SiteUsers all) {
        StringBuilder text = new StringBuilder(all.getEnabled() ? "auth on" : "auth off");
        for (User user : all.getUsersList()) {
            text.append("; user ").append(word(user.getName()));
            user.getRolesList().forEach(role -> text.append(' ').append(notAnOption(word(role))));
            text.append(flag(user.getPassword().isEmpty(), "no-password"));
        }
        for (Role role : all.getRolesList()) {
            text.append("; role ").append(word(role.getName()));
            role.getKeyPermissionList()
                    .forEach(each -> text.append(" (").append(permission(each)).append(')'));
        }
        return text.toString();
    }

    private static String siteChange(SetSite change) {
        String details = switch (change.getChangeCase()) {
            case FOLLOW -> source(change.getFollow());
            case SUPERSEDED -> source(change.getSuperseded());
            case LEAD -> lead(change.getLead());
            case STANDBY -> site(change.getStandby());
            case PROMOTING -> " " + change.getPromoting();
            case BEGIN, LEARN, CHANGE_NOT_SET -> "";
        };
        return lower(change.getChangeCase())
                + details
                + flag(change.getFeatureLevel() > 0, "feature-level " + change.getFeatureLevel());
    }

    private static String source(FollowSource follow) {
        return site(follow.getSource()) + " --epoch " + follow.getEpoch()
                + flag(follow.getCopyFirst(), "copy-first")
                + flag(follow.hasTerms(), "with-users=" + follow.getTerms().getCopiesUsers())
                + flag(follow.getTerms().getDeclined(), "declined")
                + flag(follow.getHandsOverShares(), "hand-over-shares")
                + flag(follow.getWillDropShares(), "drop-shares");
    }

    private static String lead(Lead lead) {
        return " --epoch " + lead.getEpoch()
                + flag(lead.hasTimeline(), "cause " + lower(lead.getTimeline().getCause()))
                + flag(lead.getSkippedRevisions() > 0, "skip-revisions " + lead.getSkippedRevisions())
                + flag(lead.hasStandby(), "standby" + site(lead.getStandby()));
    }

    private static String site(Site site) {
        return " " + Long.toHexString(site.getClusterId()) + " " + list(site.getEndpointsList());
    }

    private static String shareChange(ChangeShareRequest change) {
        String details = switch (change.getChangeCase()) {
            case JOIN -> join(change.getJoin());
            case LEAVE -> flag(change.getLeave().getForce(), "force");
            case EXPEL -> " " + word(change.getExpel());
            case LINKS ->
                " " + list(change.getLinks().getSitesList())
                        + (change.getLinks().getCut() ? " --cut" : " --heal");
            case ACCEPT_CLOCK -> " " + word(change.getAcceptClock());
            case TERMS -> terms(change.getTerms().getRule(), change.getTerms().getRetentionMillis());
            case CHANGE_NOT_SET -> "";
        };
        return word(change.getPrefix()) + " " + lower(change.getChangeCase()) + details;
    }

    private static String join(Join join) {
        return " --name " + word(join.getSite()) + terms(join.getRule(), join.getRetentionMillis()) + " --keys "
                + lower(join.getKeys())
                + join.getPeersList().stream()
                        .map(peer -> " --with " + word(peer.getSite()) + " " + Long.toHexString(peer.getClusterId())
                                + " " + list(peer.getEndpointsList()))
                        .collect(Collectors.joining());
    }

    private static String terms(ConflictRule rule, long retentionMillis) {
        return " --conflicts " + lower(rule) + " --retention " + retentionMillis + "ms";
    }

    private static String flag(boolean isSet, String name) {
        return isSet ? " --" + name : "";
    }

    /** Joins URLs with commas. A separator within one is escaped as in any URL. */
    private static String urls(List<String> urls) {
        return urls.stream()
                .map(url -> ShellQuoting.visible(url.replace(",", "%2C").replace(" ", "%20")))
                .collect(Collectors.joining(","));
    }

    private static String list(List<String> names) {
        return names.stream().map(CommandDescription::word).collect(Collectors.joining(" ", "[", "]"));
    }

    private static String word(String name) {
        return word(ByteString.copyFromUtf8(name));
    }

    private static String word(ByteString name) {
        return ShellQuoting.of(name);
    }

    /** Quotes a word that could be mistaken for one of the options that may appear in the same position. */
    private static String notAnOption(String word) {
        return word.matches("--(prefix|from-key|no-password)") ? "'" + word + "'" : word;
    }

    private static String lower(Enum<?> name) {
        return name.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
