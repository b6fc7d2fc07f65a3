// What to do about each kind of problem. The class ProblemDetector names these entries, and the manual has the whole procedures.

/** @type {Record<string, {title: string, steps: {text: string, command?: string}[], manual: string}>} */
export const ADVICE = {
  injected: {
    title: 'A member was cut off, slowed down or paused on purpose',
    steps: [
      { text: 'The picture of the cluster marks the member. Select it, and press Heal. It then catches up by itself.' },
      { text: 'For a cluster of "kv up", "kv heal" also ends cuts and delays, and "kv start all" ends pauses.' },
    ],
    manual: 'docs/use/lab.md#faults-on-demand',
  },
  member: {
    title: 'A member does not answer',
    steps: [
      { text: 'Nothing is lost, and the site works as long as a majority runs. Check whether only this machine fails to reach the member.', command: 'kv endpoint status -w table' },
      { text: "Read the member's log, and start it again. It catches up by itself." },
      { text: 'If its disk is lost, replace the member. Never put an older copy of its data in place.' },
    ],
    manual: 'docs/operate/recovery.md#a-member-is-down',
  },
  majority: {
    title: 'There is no leader',
    steps: [
      { text: 'An election takes a few seconds. If it takes longer, more than half of the voters must run and reach each other again.', command: 'kv endpoint status -w table' },
      { text: 'Start the missing members, or repair the network between their peer ports. That loses nothing. Stale reads work meanwhile.' },
      { text: 'Only if their disks are gone for good, let one member continue alone, as the manual shows.' },
    ],
    manual: 'docs/operate/recovery.md#the-majority-is-lost',
  },
  partition: {
    title: 'A member has no contact with the leader',
    steps: [
      { text: 'This is normal for a few seconds after a start or an election. The other members keep serving.' },
      { text: "If it lasts, check that the members reach each other's peer addresses, and look for refused certificates in its log.", command: 'kv member list -w table' },
    ],
    manual: 'docs/operate/recovery.md#a-member-is-down',
  },
  site: {
    title: 'No member of a site answers',
    steps: [
      { text: 'The site may be healthy, and only unreachable from here. Check the addresses and the certificates.', command: 'kv endpoint health' },
      { text: 'If the members are down, start them; "kv up" does that for a cluster on this machine. Nothing is lost while a majority of their disks is intact.' },
      { text: 'If the site is gone, promote its standby, or restore a backup. Either may lack the newest writes. Sites that share a prefix with it continue by themselves.' },
    ],
    manual: 'docs/operate/recovery.md#a-site-is-lost',
  },
  archive: {
    title: 'The archive lags',
    steps: [
      { text: 'The cluster works, but its newest writes would be lost with its disks. See up to which time the archive reaches.', command: 'kv archive status URL' },
      { text: "The leader's log says why it can't write. If it says nothing, check that every member has --archive." },
      { text: 'Once the store works again, the leader catches up by itself.' },
    ],
    manual: 'docs/operate/archive.md#monitoring',
  },
  link: {
    title: 'Replication between sites is broken or late',
    steps: [
      { text: 'Ask the site what is wrong. The line "problem" names the command that fixes it.', command: 'kv site status' },
      { text: 'After an outage, the sites catch up by themselves. A link that somebody has cut stays down until "kv site heal" at that site.' },
    ],
    manual: 'docs/operate/sites.md',
  },
  slow: {
    title: 'A member is slow or stalled',
    steps: [
      { text: 'See whether it is catching up.', command: 'kv lag' },
      { text: 'If it is not, check its CPU and its disk with "dmesg" and "iostat -x 1". It takes part again once they recover.' },
    ],
    manual: 'docs/operate/recovery.md#a-disk-hangs',
  },
  latency: {
    title: 'A disk or a link is slow',
    steps: [
      { text: 'The member still serves, but its clients wait longer. See whether it keeps up.', command: 'kv lag' },
      { text: 'Check a disk with "iostat -x 1", and a link with "ping". A member in another region needs nothing.' },
    ],
    manual: 'docs/operate/monitoring.md#a-slow-member',
  },
  space: {
    title: 'Space is short',
    steps: [
      { text: 'Delete the keys that you can spare. Then drop the history, which cannot be undone.', command: 'kv compact latest --physical --command-timeout 10m' },
      { text: 'Release the space on disk.', command: 'kv defrag --command-timeout 10m' },
      { text: 'If the alarm is raised, allow writes again. If it returns, raise --quota-backend-bytes or enlarge the disk.', command: 'kv alarm disarm' },
      { text: 'To keep history from piling up, start each member with a retention, such as --auto-compaction-retention 72h.' },
    ],
    manual: 'docs/operate/recovery.md#a-disk-is-full',
  },
  clock: {
    title: 'A clock is wrong',
    steps: [
      { text: 'On the machine of each member, see whether the clock is synchronised, and correct it.', command: 'timedatectl' },
      { text: 'Changes keep the times that the leader gave them. To go back to one of those, name its revision.' },
    ],
    manual: 'docs/operate/monitoring.md#a-wrong-clock',
  },
  corrupt: {
    title: "The members' data differs",
    steps: [
      { text: 'Find the member that differs from the majority.', command: 'kv alarm list' },
      { text: 'Stop it, move its data away, and replace it. Only then allow writes again.', command: 'kv alarm disarm' },
    ],
    manual: 'docs/operate/recovery.md#a-member-is-corrupt',
  },
  login: {
    title: 'A member refuses the console',
    steps: [
      { text: 'If authentication was turned on or the password has changed, start the console again with --user NAME.' },
      { text: 'If another site has other users or certificates, add --other-user and --other-cacert.' },
    ],
    manual: 'docs/operate/security.md',
  },
};
