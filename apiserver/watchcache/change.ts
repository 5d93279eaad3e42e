import { atRevision, type CachedObject, type ChangeType, type StoredResource } from "./cached.ts";

export type FrameEncoder = (type: ChangeType, object: CachedObject) => Uint8Array<ArrayBuffer>;

/** A change to one key. Its frames are encoded on first use and shared by all watchers with that encoding. */
export class Change {
  readonly revision: number;
  readonly object: CachedObject | null;
  readonly previous: CachedObject | null;
  readonly size: number;
  readonly #resource: StoredResource;
  #last: CachedObject | undefined;
  /** The cached frames. There are only a few, so a linear search suffices. */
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

  /** An object that starts matching the selector is ADDED, and one that stops is DELETED. Null skips the change. */
  typeFor(matches: (object: CachedObject) => boolean): ChangeType | null {
    const matchedBefore = this.previous !== null && matches(this.previous);
    const matchesNow = this.object !== null && matches(this.object);
    if (matchesNow) return matchedBefore ? "MODIFIED" : "ADDED";
    return matchedBefore ? "DELETED" : null;
  }

  /** Returns the event's object: the new state, or for DELETED the old state at this change's revision. */
  subject(type: ChangeType): CachedObject | null {
    if (type !== "DELETED") return this.object;
    if (this.previous === null) return null;
    this.#last ??= atRevision(this.#resource, this.previous, this.revision);
    return this.#last;
  }

  /** Encodes the event. Frames are cached under the key `sharedAs`, unless it is undefined. */
  frame(type: ChangeType, encode: FrameEncoder, sharedAs: string | undefined): Uint8Array<ArrayBuffer> | null {
    const subject = this.subject(type);
    if (subject === null) return null;
    if (sharedAs === undefined) return encode(type, subject);
    for (const cachedFrame of this.#frames ??= []) {
      if (cachedFrame.type === type && cachedFrame.sharedAs === sharedAs) return cachedFrame.frame;
    }
    const frame = encode(type, subject);
    this.#frames.push({ sharedAs, type, frame });
    return frame;
  }

  /** Frees the cached frames. They are re-encoded if a later watcher needs them. */
  dropFrames(): void {
    this.#frames = null;
    this.#last = undefined;
  }
}
