import { utf8 } from "../../base/bytes.ts";
import { CLONE, FUTEX, SIGCHLD } from "./constants.ts";
import { errorNumber } from "./errors.ts";
import type { SystemCall } from "./numbers.ts";
import { type AddressOf, addressOf, type Argument, Call, wordArray } from "./program.ts";

export const failedStepExitCode = 125;

const relayBytes = 8192;

interface Step {
  readonly call: Call;
  readonly nextIndex: number;
  readonly label: string;
  /** The address of the negative errno. */
  readonly error: AddressOf;
  readonly tolerated: string[];
}

/** Builds a list. A failed step writes its errno and label to `reportTo`, for `readFailure`, and exits the process. */
export class SyscallListBuilder {
  /** Exits the process without reporting a step. */
  readonly abort: Call = new Call("exit_group", failedStepExitCode);
  readonly #calls: Call[] = [];
  readonly #steps: Step[] = [];
  readonly #reportTo: Argument;

  constructor(reportTo: Argument) {
    this.#reportTo = reportTo;
  }

  must(label: string, name: SystemCall, ...args: readonly Argument[]): Call {
    const call = this.may(name, ...args);
    this.#watch(call, label, addressOf(call));
    return call;
  }

  /** Adds a call whose errors are ignored. `must` adds one that has to succeed. */
  may(name: SystemCall, ...args: readonly Argument[]): Call {
    return this.add(new Call(name, ...args));
  }

  /** Adds an existing call, such as the target of an earlier jump. */
  add(call: Call): Call {
    this.#calls.push(call);
    return call;
  }

  /** Tolerates these errors of the latest `must` step, such as `EEXIST`. */
  unless(...errors: readonly string[]): void {
    this.#steps.at(-1)?.tolerated.push(...errors);
  }

  /** Fails unless the 4 bytes at `place` are zero. Netlink reports its errors in this way. */
  mustBeZero(label: string, place: AddressOf): void {
    this.#watch(this.add(equalityTestCall(place, 0)), label, place);
  }

  #watch(call: Call, label: string, error: AddressOf): void {
    this.#steps.push({ call, nextIndex: this.#calls.length, label, error, tolerated: [] });
  }

  /**
   * Forks. The child runs the steps that `child` adds, which must end in an exec or an exit, and the parent skips them.
   * @return the child's PID in the parent's namespace
   */
  fork(label: string, flags: number, child: () => void): Call {
    const clone = this.must(label, "clone", flags | SIGCHLD, 0, 0, 0, 0);
    child();
    clone.next.more = this.may("getpid");
    return clone;
  }

  /**
   * Runs the steps that `work` adds in a helper process, and waits for it. The helper shares memory and descriptors
   * with this process, but namespaces that it joins do not affect this one. What it clones with CLONE_PARENT is a child
   * of this process.
   */
  inHelper<Result>(label: string, work: () => Result): Result {
    const waitStatus = new Uint8Array(8);
    const process = this.must(label, "clone", CLONE.VM | CLONE.FILES | CLONE.VFORK | SIGCHLD, 0, 0, 0, 0);
    const result = work();
    this.may("exit_group", 0);
    process.next.more = this.may("wait4", process, waitStatus, 0, 0);
    this.add(equalityTestCall(addressOf(waitStatus), 0)).next.failed = this.abort; // the helper has reported the error
    return result;
  }

  /** Runs `work`'s steps in a new thread, which needs no stack. @return the handle for {@linkcode join} */
  thread(label: string, work: () => void): Call {
    const shared = CLONE.VM | CLONE.FS | CLONE.FILES | CLONE.SIGHAND | CLONE.THREAD | CLONE.SYSVSEM;
    const clone = this.must(label, "clone", shared, 0, 0, 0, 0);
    work();
    const done = this.may("getpid"); // This non-zero result is the futex word that `join` waits on.
    this.may("futex", addressOf(done), FUTEX.WAKE_PRIVATE, 1);
    this.may("exit", 0);
    clone.next.more = this.may("getpid");
    return done;
  }

  /** Waits for a thread to finish, up to a timeout. */
  join(thread: Call, timeoutSeconds: number): void {
    this.may("futex", addressOf(thread), FUTEX.WAIT_PRIVATE, 0, wordArray(timeoutSeconds, 0));
  }

  /**
   * Copies between two descriptors until EOF or an error.
   * @param options.lossy whether to drop data that cannot be written and continue, so that the source never blocks
   */
  relay(from: Argument, to: Argument, { lossy = false }: { lossy?: boolean } = {}): void {
    const bytes = new Uint8Array(relayBytes);
    const read = this.may("read", from, bytes, bytes.length);
    const write = this.may("write", to, bytes, read);
    const end = this.may("getpid");
    read.next.failed = read.next.zero = end;
    write.next.more = write.next.zero = read;
    write.next.failed = lossy ? read : end;
  }

  /** Returns the list, followed by the calls that report each step's failure. */
  finish(): Call[] {
    this.may("exit_group", 0);
    return [...this.#calls, ...this.#steps.flatMap((step) => this.#report(step)), this.abort];
  }

  #report({ call, nextIndex, label, error, tolerated }: Step): Call[] {
    const text = utf8(`${label}\0`);
    const write = new Call("writev", this.#reportTo, wordArray(error, 4, text, text.length), 2);
    write.next.failed = write.next.zero = write.next.more = this.abort;
    const comparisons = tolerated.map((name) => equalityTestCall(error, -errorNumber(name)));
    const next = this.#calls[nextIndex];
    if (next !== undefined) { for (const comparison of comparisons) comparison.next.zero = next; }
    call.next.failed ??= comparisons[0] ?? write;
    return [...comparisons, write];
  }
}

/**
 * Returns a call that yields 0 if the 4 bytes at `place` equal `value`, and an error otherwise. A list has no
 * comparison of its own, so this uses FUTEX_CMP_REQUEUE on a futex that has no waiters.
 */
export function equalityTestCall(place: AddressOf, value: number): Call {
  return new Call("futex", place, FUTEX.CMP_REQUEUE_PRIVATE, 0, 0, place, value);
}
