/**
 * Watches directories through inotify. `Deno.watchFs` misses a new symlink that points outside the directory, and wakes
 * its process whenever anyone opens one of the files.
 */
import type { DiskWatch } from "../mod.ts";
import { descriptorFlags, EventDescriptor } from "./event_descriptor.ts";

/** IN_MODIFY, IN_ATTRIB, IN_MOVED_FROM, IN_MOVED_TO, IN_CREATE and IN_DELETE. */
const changeEvents = 0x2 | 0x4 | 0x40 | 0x80 | 0x100 | 0x200;
/** The size of struct inotify_event without its name. */
const headerBytes = 16;
/** The watch descriptor of the event that reports an overflow of the queue. */
const overflow = -1;

interface Subscriber {
  readonly descriptor: number;
  readonly changed: () => void;
}

interface Instance {
  readonly events: EventDescriptor;
  readonly subscribers: Set<Subscriber>;
}

// deno-lint-ignore sauropod/no-module-state -- a user may have only 128 instances, so a process shares one
let shared: Instance | null = null;

/** Implements `Disk.watch`. Returns null if inotify is not available, or refuses the directory. */
export function watchByInotify(directory: string, changed: () => void): DiskWatch | null {
  const instance = shared ??= openInstance();
  if (instance === null) return null;
  const { events, subscribers } = instance;
  const descriptor = events.libc.inotify_add_watch(events.fd, new TextEncoder().encode(`${directory}\0`), changeEvents);
  const subscriber = { descriptor, changed };
  subscribers.add(subscriber);
  function close(): void {
    if (!subscribers.delete(subscriber)) return;
    if (subscribers.size === 0) {
      shared = null;
      events.close();
    } else if (!subscribers.values().some((other) => other.descriptor === descriptor)) {
      events.libc.inotify_rm_watch(events.fd, descriptor);
    }
  }
  if (descriptor >= 0) return { close };
  close();
  return null;
}

function openInstance(): Instance | null {
  try {
    const events = new EventDescriptor((libc) => libc.inotify_init1(descriptorFlags));
    const instance = { events, subscribers: new Set<Subscriber>() };
    void dispatch(instance);
    return instance;
  } catch {
    return null;
  }
}

async function dispatch({ events, subscribers }: Instance): Promise<void> {
  while (await events.readable()) {
    const bytes = events.read();
    if (bytes === null) continue;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const descriptors = new Set<number>();
    for (let at = 0; at < bytes.length; at += headerBytes + view.getUint32(at + 12, true)) {
      descriptors.add(view.getInt32(at, true));
    }
    for (const { descriptor, changed } of subscribers) {
      if (descriptors.has(descriptor) || descriptors.has(overflow)) changed();
    }
  }
}
