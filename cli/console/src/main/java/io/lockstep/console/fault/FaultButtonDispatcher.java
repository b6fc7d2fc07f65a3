package io.lockstep.console.fault;

import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.console.cluster.ClusterView;
import io.lockstep.console.cluster.ClusterView.MemberView;
import io.lockstep.console.cluster.ClusterView.SiteView;
import io.lockstep.console.fault.FaultInjector.Action;
import io.lockstep.console.fault.FaultInjector.Buttons;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lists the fault buttons of each site and member in a {@link ClusterView}, and passes a click on to the {@link FaultInjector}.
 */
public record FaultButtonDispatcher(ClusterView view, FaultInjector faults, FaultAuthorizer authorizer) {

    /** Returns the buttons that the user may press, by the id of their site or member. */
    public Map<String, Buttons> buttons() {
        Map<String, Buttons> buttons = new HashMap<>();
        for (SiteView site : view.sites()) {
            Map<String, Buttons> all = allButtons(site);
            if (all.values().stream().anyMatch(each -> !each.offered().isEmpty())) {
                authorizer.refresh(site.id());
            }
            all.forEach((id, each) -> buttons.put(id, allowed(site, each)));
        }
        return buttons;
    }

    private Buttons allowed(SiteView site, Buttons all) {
        return new Buttons(
                all.offered().stream()
                        .filter(action -> authorizer.allows(site.id(), action))
                        .toList(),
                all.active());
    }

    private Map<String, Buttons> allButtons(SiteView site) {
        Map<String, Buttons> buttons = new HashMap<>();
        buttons.put(site.id(), faults.ofSite(addresses(site)));
        site.members().forEach(member -> buttons.put(member.id(), faults.ofMember(member.address())));
        return buttons;
    }

    /** Returns the cuts, delays and pauses, without any button. A member without a known process may still run. */
    public Map<String, Buttons> activeFaults() {
        Map<String, Buttons> active = new HashMap<>();
        view.sites().forEach(site -> active.putAll(allButtons(site)));
        active.values().removeIf(each -> each.active() == null || each.active() == Action.KILL);
        active.replaceAll((id, each) -> new Buttons(List.of(), each.active()));
        return active;
    }

    /** Applies the action to the site or member with this id, and returns the buttons as they are then. */
    public Map<String, Buttons> press(Action action, String id) {
        SiteView site = view.sites().stream()
                .filter(each -> allButtons(each)
                        .getOrDefault(id, Buttons.NONE)
                        .offered()
                        .contains(action))
                .findFirst()
                .orElseThrow(() -> new CommandFailed(
                        "this fault is not available here: \"kv tour\" starts clusters that have it"));
        authorizer.require(site.id(), action);
        if (site.id().equals(id)) {
            faults.applyToSite(action, addresses(site));
        }
        site.members().stream()
                .filter(member -> member.id().equals(id))
                .forEach(member -> faults.applyToMember(action, member.address()));
        return buttons();
    }

    private static List<String> addresses(SiteView site) {
        return site.members().stream().map(MemberView::address).toList();
    }
}
