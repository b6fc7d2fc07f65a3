// The texts of the guided tour. The class TourStepRunner runs the steps.

/** @type {{title: string, texts: string[], run?: string, button?: string, lesson?: string}[]} */
export const STEPS = [
  {
    title: 'Two ways to keep copies',
    texts: [
      'Lockstep keeps your data on several servers, called members. Here six of them run on your computer, one for each circle. They form two sites, as they would in two cities.',
      'Each member has a copy of its site’s data. There are two ways to use such copies:',
    ],
  },
  {
    title: 'Two kinds of read',
    texts: [
      'A shop stores its prices at site a. The leader (★) sends each write to its followers, and confirms it once a majority has it: two of the three members.',
      'A linearizable read is synchronisation: the member first checks with a majority that it has missed nothing. A stale read is replication: the member just looks at its own copy.',
    ],
    run: 'COPIES',
    button: 'Write a price, and read it both ways',
    lesson: 'The stale read saves a round trip to another member. That is little on one computer, and grows with the distance.',
  },
  {
    title: 'A stale read in a minority',
    texts: ['Now the network fails. One member is cut off from the other two, but its customers still reach it. Meanwhile, the price rises from 4.00 to 5.00.'],
    run: 'STALE',
    button: 'Cut one off, and ask it for the price',
    lesson: 'A stale read gives you a response even now. The cost is that it may be old: watch the staleness of that member climb in the chart.',
  },
  {
    title: 'A linearizable read is refused',
    texts: ['The network fails in the same way. This time the customer insists on the current price, with a linearizable read.'],
    run: 'REFUSED',
    button: 'Ask for the current price',
    lesson: 'A linearizable read misses no write of its site. The cost is that you may get no response: a member that is cut off can answer or be sure, but not both.',
  },
  {
    title: 'The leader dies',
    texts: ['All writes go through the leader. If it dies, the others notice the silence and elect a new one. That is a failover.'],
    run: 'FAILOVER',
    button: 'Write, and kill the leader',
    lesson: 'Writes are always synchronised within a site. They pause for the election, but a confirmed write survives.',
  },
  {
    title: 'A shop oversells',
    texts: ['Eight customers want one of three teapots. The shop checks the stock with a stale read, at a member that is cut off. If it sees any left, it sells one, and writes the new stock to the leader.'],
    run: 'OVERSOLD',
    button: 'Open the shop',
    lesson: 'Stale reads are fine for showing things, but not for deciding.',
  },
  {
    title: 'A transaction does not',
    texts: ['The shop keeps its stale reads, but sells with a transaction: "lower the stock only if it still is what I saw". The majority checks and writes in one step. If the check fails, the shop learns the true stock and tries again.'],
    run: 'TRANSACTION',
    button: 'Open the shop again',
    lesson: 'Combine the two: browse with replication, and decide with synchronisation.',
  },
  {
    title: 'A site is lost',
    texts: [
      'Sites are far apart, so they only replicate. These two share the keys with the prefix carts/: each confirms a write on its own, and the other copies it later.',
      'Bob puts bread into his cart at site b. The link fails, he adds jam, and then all of site b goes down.',
    ],
    run: 'LOST_SITE',
    button: 'Lose site b',
    lesson: 'Replication keeps the other site open, but can lose the last writes. Even a linearizable read knows only its own site. A write that must survive can wait for all sites.',
  },
  {
    title: 'Two sites disagree',
    texts: ["Site b comes back, so Bob's jam arrives after all. Then the link fails once more. Ada's cart is set to milk at site a, and to tea at site b. Both sites accept that. Then the link heals."],
    run: 'CONFLICT',
    button: 'Write at both sites',
    lesson: 'If every site may always write, conflicts are the cost. A rule, a program or you can resolve them: try it now.',
  },
  {
    title: 'Your choice, for each read',
    texts: [
      'Synchronise where a wrong response is worse than none. Replicate where no response is worse than an old one.',
      'Two more kinds of read lie in between. A bounded read is stale only up to a limit that you set. Each write gets a number, its revision, and a read can insist on including it.',
      'These clusters are yours to break. Use the buttons in the picture, and try all four kinds of read in the Consistency view.',
    ],
  },
];
