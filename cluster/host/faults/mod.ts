/** The table of injected faults, and its distribution to components. */
export { describeFaults, describeLinks, linkFaultsBetween, resolveInstances, resolvePartitionSides } from "./names.ts";
export * from "./publisher.ts";
export { asFaultChange, type FaultChange, type FaultTable, isEmpty, noFaults } from "./table.ts";
