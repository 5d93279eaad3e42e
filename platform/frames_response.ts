import type { FrameConnection } from "./network.ts";

export const framesMediaType = "application/vnd.sauropod.frames";

/** Accepts a request of `HttpClient.openFrames`. Any other request gets an empty body, and `accept` is not called. */
export class FramesResponse extends Response {
  readonly accept: (connection: FrameConnection) => void;

  constructor(accept: (connection: FrameConnection) => void) {
    super(null, { headers: { "content-type": framesMediaType } });
    this.accept = accept;
  }
}
