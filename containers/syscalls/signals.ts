const names = (
  "SIGHUP SIGINT SIGQUIT SIGILL SIGTRAP SIGABRT SIGBUS SIGFPE SIGKILL SIGUSR1 SIGSEGV SIGUSR2 SIGPIPE SIGALRM SIGTERM " +
  "SIGSTKFLT SIGCHLD SIGCONT SIGSTOP SIGTSTP SIGTTIN SIGTTOU SIGURG SIGXCPU SIGXFSZ SIGVTALRM SIGPROF SIGWINCH SIGIO " +
  "SIGPWR SIGSYS"
).split(" ");

const synonyms: ReadonlyMap<string, string> = new Map([["CLD", "CHLD"], ["IOT", "ABRT"], ["POLL", "IO"]]);

/** The range of real-time signals as C libraries define it; they reserve the first two. */
const realTime = { SIGRTMIN: 34, SIGRTMAX: 64 } as const;

/** Parses a signal such as `SIGTERM`, `term`, `15` or `SIGRTMIN+3` into its number. Returns null if invalid. */
export function signalNumber(name: string): number | null {
  if (/^\d+$/.test(name)) return Number(name) >= 1 && Number(name) <= realTime.SIGRTMAX ? Number(name) : null;
  const plain = name.toUpperCase().replace(/^SIG/, "");
  const full = `SIG${synonyms.get(plain) ?? plain}`;
  const [, start, offset = "0"] = /^(SIGRTMIN|SIGRTMAX)([+-]\d+)?$/.exec(full) ?? [];
  if (start === "SIGRTMIN" || start === "SIGRTMAX") {
    const number = realTime[start] + Number(offset);
    return number >= realTime.SIGRTMIN && number <= realTime.SIGRTMAX ? number : null;
  }
  const index = names.indexOf(full);
  return index < 0 ? null : index + 1;
}
