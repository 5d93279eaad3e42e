import { utf8 } from "../../base/bytes.ts";
import { CLONE, FUTEX, SIGCHLD } from "./constants.ts";
import { errorNumber } from "./errors.ts";
import type { SystemCall } from "./numbers.ts";
import { type AddressOf, addressOf, type Argument, Call, words } from "./program.ts";

/** What a process ends with when a step of its list has failed. */
export const failedStepCode = 125;

const relayBytes = 8192;

interface Step {
  readonly call: Call;
  /** Of the call that follows it in the list. */
  readonly nextIndex: number;
  readonly label: string;
  /** Where the error's number is, negative. */
  readonly error: AddressOf;
  readonly tolerated: string[];
}

/**
 * Writes a list of system calls in which each step has a name. A step that fails writes its error and its name
 * (`readFailure` understands them) to the descriptor `reportTo`, and ends its process.
 */
export class Steps {
  /** Ends the process without a word. */
  readonly abort: Call = new Call("exit_group", failedStepCode);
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

  /** The next step is made whatever comes of this one. */
  may(name: SystemCall, ...args: readonly Argument[]): Call {
    return this.add(new Call(name, ...args));
  }

  /** A call that others, earlier in the list, go on with. */
  add(call: Call): Call {
    this.#calls.push(call);
    return call;
  }

  /** The list goes on after these errors of the latest step: `EEXIST`. */
  unless(...errors: readonly string[]): void {
    this.#steps.at(-1)?.tolerated.push(...errors);
  }

  /** Fails with the number that is in memory, when that is an error: kernels answer so through sockets. */
  mustBeZero(label: string, place: AddressOf): void {
    this.#watch(this.add(compare(place, 0)), label, place);
  }

  #watch(call: Call, label: string, error: AddressOf): void {
    this.#steps.push({ call, nextIndex: this.#calls.length, label, error, tolerated: [] });
  }

  /**
   * The child does what `child` adds, which ends with an exec or an exit; the parent goes on after that.
   * @return the child's pid, as the parent sees it
   */
  fork(label: string, flags: number, child: () => void): Call {
    const clone = this.must(label, "clone", flags | SIGCHLD, 0, 0, 0, 0);
    child();
    clone.next.more = this.may("getpid");
    return clone;
  }

  /**
   * Does what `work` adds in a process of its own, and waits for that: the namespaces that it enters are left with it, while
   * results and descriptors remain. What it starts with CLONE_PARENT is this process's child.
   */
  inHelper<Result>(label: string, work: () => Result): Result {
    const waitStatus = new Uint8Array(8);
    const process = this.must(label, "clone", CLONE.VM | CLONE.FILES | CLONE.VFORK | SIGCHLD, 0, 0, 0, 0);
    const result = work();
    this.may("exit_group", 0);
    process.next.more = this.may("wait4", process, waitStatus, 0, 0);
    this.add(compare(addressOf(waitStatus), 0)).next.failed = this.abort; // it has said why
    return result;
  }

  /**
   * Does what `work` adds beside the steps that follow, in the same memory and with the same descriptors. Rows need no stack.
   * @return for {@linkcode join}
   */
  thread(label: string, work: () => void): Call {
    const shared = CLONE.VM | CLONE.FS | CLONE.FILES | CLONE.SIGHAND | CLONE.THREAD | CLONE.SYSVSEM;
    const clone = this.must(label, "clone", shared, 0, 0, 0, 0);
    work();
    const done = this.may("getpid"); // its result is no longer zero
    this.may("futex", addressOf(done), FUTEX.WAKE_PRIVATE, 1);
    this.may("exit", 0);
    clone.next.more = this.may("getpid");
    return done;
  }

  /** Waits until a thread has done its work, but not for ever. */
  join(thread: Call, timeoutSeconds: number): void {
    this.may("futex", addressOf(thread), FUTEX.WAIT_PRIVATE, 0, words(timeoutSeconds, 0));
  }

  /**
   * Copies until one side has ended.
   * @param options.lossy go on when nothing can be written: what is read is lost then, and its writer not held up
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

  /** The list, with what is said of each failure after its end. */
  finish(): Call[] {
    this.may("exit_group", 0);
    return [...this.#calls, ...this.#steps.flatMap((step) => this.#report(step)), this.abort];
  }

  #report({ call, nextIndex, label, error, tolerated }: Step): Call[] {
    const text = utf8(`${label}\0`);
    const write = new Call("writev", this.#reportTo, words(error, 4, text, text.length), 2);
    write.next.failed = write.next.zero = write.next.more = this.abort;
    const comparisons = tolerated.map((name) => compare(error, -errorNumber(name)));
    const next = this.#calls[nextIndex];
    if (next !== undefined) { for (const comparison of comparisons) comparison.next.zero = next; }
    call.next.failed ??= comparisons[0] ?? write;
    return [...comparisons, write];
  }
}

/**
 * Zero when the 4 bytes in memory are `value`, an error when not. It is the one system call that compares: it would move
 * those who wait for a futex to another one, if its value is still this, and here nobody waits.
 */
export function compare(place: AddressOf, value: number): Call {
  return new Call("futex", place, FUTEX.CMP_REQUEUE_PRIVATE, 0, 0, place, value);
}
