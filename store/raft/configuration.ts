import { ByteReader, ByteWriter } from "../../base/binary.ts";
import type { Configuration, MemberId } from "./messages.ts";

export type ConfigurationChange = {
  readonly kind: "addVoter" | "addLearner" | "remove";
  readonly id: MemberId;
};

/** The empty configuration of a joining member, which gets the real one from the log or a snapshot. */
export const noConfiguration: Configuration = { voters: [], outgoing: [], learners: [], learnersNext: [] };

export function votersOnly(voters: readonly MemberId[]): Configuration {
  return { ...noConfiguration, voters };
}

export function isJoint(configuration: Configuration): boolean {
  return configuration.outgoing.length > 0;
}

export function isVoter({ voters, outgoing }: Configuration, id: MemberId): boolean {
  return voters.includes(id) || outgoing.includes(id);
}

/** Returns all voters and learners, without duplicates. */
export function membersOf({ voters, outgoing, learners, learnersNext }: Configuration): MemberId[] {
  return [...new Set([...voters, ...outgoing, ...learners, ...learnersNext])];
}

/**
 * Returns the configuration after `changes`. It is joint if more than one voter changes, because the old and new
 * majorities might not overlap (§4.1). Returns null if no voter would remain or `before` is joint.
 */
export function applyConfigChanges(
  before: Configuration,
  changes: readonly ConfigurationChange[],
): Configuration | null {
  if (isJoint(before)) return null;
  let voters = [...before.voters];
  let learners = [...before.learners];
  let learnersNext: MemberId[] = [];
  for (const { kind, id } of changes) {
    const wasVoter = before.voters.includes(id);
    learnersNext = learnersNext.filter((other) => other !== id);
    if (kind !== "addLearner" || !wasVoter) learners = learners.filter((other) => other !== id);
    if (kind === "addVoter") {
      if (!voters.includes(id)) voters = [...voters, id];
      continue;
    }
    voters = voters.filter((other) => other !== id);
    if (kind === "addLearner") {
      if (wasVoter) learnersNext = [...learnersNext, id];
      else learners = [...learners, id];
    }
  }
  if (voters.length === 0) return null;
  if (difference(before.voters, voters) > 1) return { voters, outgoing: before.voters, learners, learnersNext };
  return { voters, outgoing: [], learners: [...learners, ...learnersNext], learnersNext: [] };
}

function difference(before: readonly MemberId[], after: readonly MemberId[]): number {
  const removedCount = before.filter((id) => !after.includes(id)).length;
  return removedCount + after.filter((id) => !before.includes(id)).length;
}

export function leaveJoint({ voters, learners, learnersNext }: Configuration): Configuration {
  return { voters, outgoing: [], learners: [...learners, ...learnersNext], learnersNext: [] };
}

/** An entry holds the whole configuration, so it does not depend on earlier ones. `context` is opaque to the core. */
export function encodeConfiguration(configuration: Configuration, context: Uint8Array): Uint8Array<ArrayBuffer> {
  const writer = new ByteWriter();
  writeConfiguration(writer, configuration);
  writer.bytes(context);
  return writer.finish();
}

/** @throws RangeError */
export function decodeConfiguration(bytes: Uint8Array): { configuration: Configuration; context: Uint8Array } {
  const reader = new ByteReader(bytes);
  return { configuration: readConfiguration(reader), context: reader.bytes() };
}

export function writeConfiguration(writer: ByteWriter, configuration: Configuration): void {
  const { voters, outgoing, learners, learnersNext } = configuration;
  for (const ids of [voters, outgoing, learners, learnersNext]) {
    writer.u32(ids.length);
    for (const id of ids) writer.text(id);
  }
}

export function readConfiguration(reader: ByteReader): Configuration {
  const list = () => Array.from({ length: reader.u32() }, () => reader.text());
  return { voters: list(), outgoing: list(), learners: list(), learnersNext: list() };
}
