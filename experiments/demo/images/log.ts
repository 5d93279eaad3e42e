import type { Clock } from "../../../platform/mod.ts";
import { maxLogCharacters } from "./limits.ts";
import type { ContainerLogLine } from "./types.ts";

/** The log of one container. As with a real runtime, a line appears when it is complete or the container has ended. */
export class ContainerLog {
  readonly lines: ContainerLogLine[] = [];
  readonly followers = new Set<(line: ContainerLogLine) => void>();
  readonly #clock: Clock;
  #unfinished = "";
  #characters = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  write(text: string): void {
    for (const part of text.split(/(?<=\n)/)) {
      this.#unfinished += part;
      if (part.endsWith("\n") || this.#unfinished.length > maxLogCharacters) this.flush();
    }
  }

  flush(): void {
    if (this.#unfinished === "") return;
    const line = { atMs: this.#clock.now(), text: this.#unfinished };
    this.#unfinished = "";
    this.#characters += line.text.length;
    if (this.#characters > maxLogCharacters) {
      for (const { text } of this.lines.splice(0, Math.ceil(this.lines.length / 2))) this.#characters -= text.length;
    }
    this.lines.push(line);
    for (const follower of this.followers) follower(line);
  }
}
