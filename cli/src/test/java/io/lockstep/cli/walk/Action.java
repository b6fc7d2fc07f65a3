package io.lockstep.cli.walk;

import java.time.Duration;

/** What can happen to a machine, or be typed at it. The operator may do each at any machine, also at the wrong one. */
enum Action {
    CRASH(Where.ANY, Needs.RUNNING, (w, at) -> w.disks().crash(at)),
    START(Where.ANY, Needs.STOPPED, (w, at) -> w.disks().start(at)),
    /** Includes a restart. */
    COPY_DISK(Where.ANY, Needs.RUNNING, (w, at) -> w.disks().copy(at)),
    SET_BACK(Where.ANY, Needs.NOTHING, (w, at) -> w.disks().setBack(at)),
    WIPE(Where.ANY, Needs.NOTHING, (w, at) -> w.disks().wipe(at)),
    BACK_UP(Where.ANY, Needs.RUNNING, (w, at) -> w.disks().backUp(at)),
    RESTORE(Where.ANY, Needs.NOTHING, (w, at) -> w.disks().restore(at)),
    FORCE(Where.ANY, Needs.NOTHING, (w, at) -> w.disks().force(at)),
    COMPACT(Where.ANY, Needs.LEADING, (w, at) -> w.disks().compact(at)),
    /** Raises the alarm NOSPACE. */
    FILL(Where.ANY, Needs.RUNNING, (w, at) -> w.disks().fill(at)),
    DISARM(Where.ANY, Needs.RUNNING, (w, at) -> w.disks().disarm(at)),
    MEND_NETWORK(Where.ANY, Needs.ONCE, (w, at) -> w.disks().healNetwork()),
    /** recovery.md, "Keys were deleted by mistake". */
    UNDO(Where.ANY, Needs.LEADING, (w, at) -> w.past().undo(at, false)),
    /** The same after a compaction. */
    UNDO_FROM_ARCHIVE(Where.ARCHIVE, Needs.LEADING, (w, at) -> w.past().undo(at, true)),
    /** recovery.md, "All disks are lost". */
    RECOVER_FROM_ARCHIVE(Where.ARCHIVE, Needs.RUNNING, (w, at) -> w.past().recover(at)),
    /** The clock is a year ahead for some writes. The operator then asks for the times before, during and after that. */
    CLOCK_AHEAD(Where.ANY, Needs.LEADING, (w, at) -> w.moments().passWithClock(at, Duration.ofDays(365))),
    /** The same with a clock that is an hour behind. */
    CLOCK_BEHIND(Where.ANY, Needs.LEADING, (w, at) -> w.moments().passWithClock(at, Duration.ofHours(-1))),
    /** The site's disk is set back, and it continues its archive. The operator then asks for either side of the fork. */
    FORK_ARCHIVE(Where.ARCHIVE, Needs.LEADING, (w, at) -> w.moments().fork(at, w.disks()::setBack)),
    /** The same after a new installation with the old settings. */
    REINSTALL(Where.ARCHIVE, Needs.LEADING, (w, at) -> w.moments().fork(at, w.disks()::wipe)),

    ISOLATE(Where.CLUSTER, Needs.RUNNING, (w, at) -> w.members().isolate(at)),
    /** recovery.md, "A disk is lost". */
    REPLACE(Where.CLUSTER, Needs.NOTHING, (w, at) -> w.members().replace(at)),
    /** recovery.md, "The majority is lost", when only this member's disk is left. */
    RECOVER_ALONE(Where.CLUSTER, Needs.NOTHING, (w, at) -> w.members().recoverAlone(at)),
    /** The same, when the disk of the next member is left too. */
    RECOVER_PAIR(Where.CLUSTER, Needs.NOTHING, (w, at) -> w.members().recoverPair(at)),

    CUT_NETWORK(Where.SITES, Needs.ONCE, (w, at) -> w.sites().cutNetwork()),
    /** {@code kv recover} on the stopped member of a site, from its newest backup. */
    RECOVER_SITE(Where.SITES, Needs.NOTHING, (w, at) -> w.disks().recoverFromBackup(at)),
    /** Does what {@code kv site status} advises. */
    OBEY(Where.SITES, Needs.RUNNING, (w, at) -> w.sites().obey(at)),

    FOLLOW(Where.STANDBYS, Needs.RUNNING, (w, at) -> w.sites().follow(at)),
    /** {@code follow --force}, and the replay that it advises. */
    FOLLOW_BY_FORCE(Where.STANDBYS, Needs.RUNNING, (w, at) -> w.sites().followByForce(at)),
    RESTORE_AS_STANDBY(Where.STANDBYS, Needs.NOTHING, (w, at) -> w.disks().restoreAsStandby(at)),
    SWITCH(Where.STANDBYS, Needs.RUNNING, (w, at) -> w.sites().takeOver(at)),
    ABORT(Where.STANDBYS, Needs.RUNNING, (w, at) -> w.sites().change(at, "site switch --abort")),
    PROMOTE(Where.STANDBYS, Needs.RUNNING, (w, at) -> w.sites().change(at, "site promote --yes")),
    PROMOTE_BY_FORCE(Where.STANDBYS, Needs.RUNNING, (w, at) -> w.sites().change(at, "site promote --yes --force")),
    /** recovery.md, "A site is lost": the source crashes with writes that this standby lacks. */
    FAIL_OVER(Where.STANDBYS, Needs.RUNNING, (w, at) -> w.sites().failOver(at)),
    /** recovery.md, "The lost site returns". */
    REJOIN(Where.STANDBYS, Needs.NOTHING, (w, at) -> w.sites().rejoin(at)),
    /** {@code lost} and {@code replay}. */
    REPLAY(Where.STANDBYS, Needs.RUNNING, (w, at) -> w.sites().replay(at)),
    DETACH(Where.STANDBYS, Needs.RUNNING, (w, at) -> w.sites().change(at, "site detach --yes")),
    FORGET(Where.STANDBYS, Needs.RUNNING, (w, at) -> w.sites().forget(at)),

    SHARE(Where.SHARING, Needs.RUNNING, (w, at) -> w.sites().share(at, "")),
    MERGE(Where.SHARING, Needs.RUNNING, (w, at) -> w.sites().share(at, " --merge")),
    COPY(Where.SHARING, Needs.RUNNING, (w, at) -> w.sites().share(at, " --copy --yes")),
    UNSHARE(Where.SHARING, Needs.RUNNING, (w, at) -> w.sites().unshare(at, "")),
    UNSHARE_BY_FORCE(Where.SHARING, Needs.RUNNING, (w, at) -> w.sites().unshare(at, " --force")),
    EXPEL(Where.SHARING, Needs.RUNNING, (w, at) -> w.sites().expel(at)),
    CUT(Where.SHARING, Needs.RUNNING, (w, at) -> w.sites().change(at, "site cut")),
    HEAL(Where.SHARING, Needs.RUNNING, (w, at) -> w.sites().change(at, "site heal --wait 3s"));

    enum Outcome {
        /** The action does not apply, and nothing was done. */
        SKIPPED,
        /** A command was refused, or had nothing to do. */
        UNCHANGED,
        CHANGED
    }

    private interface Deed {
        Outcome run(Walker walker, WalkMachine at);
    }

    private enum Where {
        ANY,
        CLUSTER,
        SITES,
        STANDBYS,
        SHARING,
        ARCHIVE
    }

    private enum Needs {
        NOTHING,
        RUNNING,
        STOPPED,
        LEADING,
        /** The action concerns all machines, so only the first one stands for it. */
        ONCE
    }

    private final Where where;
    private final Needs needs;

    @SuppressWarnings("ImmutableEnumChecker") // The lambdas capture nothing.
    private final Deed deed;

    Action(Where where, Needs needs, Deed deed) {
        this.where = where;
        this.needs = needs;
        this.deed = deed;
    }

    boolean belongsTo(Setup setup, String at) {
        return (needs != Needs.ONCE || at.equals("a"))
                && switch (where) {
                    case ANY -> true;
                    case CLUSTER -> setup.isCluster();
                    case SITES -> !setup.isCluster();
                    case STANDBYS -> !setup.standbys().isEmpty();
                    case SHARING -> setup.shares();
                    case ARCHIVE -> setup.archive();
                };
    }

    boolean appliesAt(WalkMachine at) {
        return switch (needs) {
            case NOTHING, ONCE -> true;
            case RUNNING -> at.live().isPresent();
            case STOPPED -> !at.runs();
            case LEADING -> at.leads();
        };
    }

    Outcome run(Walker walker, WalkMachine at) {
        return deed.run(walker, at);
    }
}
