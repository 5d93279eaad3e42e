import { atRevision, type CachedObject, type ChangeType, type StoredResource } from "./cached.ts";

/** Turns an object into one frame of a watch body. */
export type FrameEncoder = (type: ChangeType, object: CachedObject) => Uint8Array<ArrayBuffer>;

/**
 * One change of one key. Frames are made when the first watcher of that encoding needs them and then shared by all:
 * what an event costs does not grow with the number of its watchers.
 */
export class Change {
  readonly revision: number;
  readonly object: CachedObject | null;
  readonly previous: CachedObject | null;
  /** The size of the object as it is stored. */
  readonly size: number;
  readonly #resource: StoredResource;
  #last: CachedObject | undefined;
  /** A few at most. */
  #frames: { readonly sharedAs: string; readonly type: ChangeType; readonly frame: Uint8Array<ArrayBuffer> }[] | null =
    null;

  constructor(
    resource: StoredResource,
    revision: number,
    object: CachedObject | null,
    previous: CachedObject | null,
    size = 0,
  ) {
    this.#resource = resource;
    this.revision = revision;
    this.object = object;
    this.previous = previous;
    this.size = size;
  }

  /** How a watcher sees the change whose selectors `matches` stands for; null: not at all. Entering is ADDED, leaving DELETED. */
  typeFor(matches: (object: CachedObject) => boolean): ChangeType | null {
    const was = this.previous !== null && matches(this.previous);
    const is = this.object !== null && matches(this.object);
    if (is) return was ? "MODIFIED" : "ADDED";
    return was ? "DELETED" : null;
  }

  /** Returns the object of the change: the new one, or for DELETED the last state under the revision of the change. */
  subject(type: ChangeType): CachedObject | null {
    if (type !== "DELETED") return this.object;
    if (this.previous === null) return null;
    this.#last ??= atRevision(this.#resource, this.previous, this.revision);
    return this.#last;
  }

  /** @param sharedAs frames under one name are encoded once; undefined: never shared */
  frame(type: ChangeType, encode: FrameEncoder, sharedAs: string | undefined): Uint8Array<ArrayBuffer> | null {
    const subject = this.subject(type);
    if (subject === null) return null;
    if (sharedAs === undefined) return encode(type, subject);
    for (const made of this.#frames ??= []) if (made.type === type && made.sharedAs === sharedAs) return made.frame;
    const frame = encode(type, subject);
    this.#frames.push({ sharedAs, type, frame });
    return frame;
  }

  /** Gives back the memory of shared frames; they are made again when a late watcher needs them. */
  dropFrames(): void {
    this.#frames = null;
    this.#last = undefined;
  }
}
