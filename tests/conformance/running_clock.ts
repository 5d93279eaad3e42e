import { VirtualTime } from "../../apiserver/testing.ts";

/** Returns a virtual clock that keeps advancing until it is disposed. Watches flush and controllers wait on it. */
export function runningClock(): { readonly time: VirtualTime } & AsyncDisposable {
  const time = new VirtualTime();
  let running = true;
  const pump = (async () => {
    for (; running; await new Promise((resolve) => setTimeout(resolve, 0))) await time.advance(20);
  })();
  return {
    time,
    async [Symbol.asyncDispose]() {
      running = false;
      await pump;
    },
  };
}
