/** Returns why a test cannot mount a crash-test volume, or null if it can. */
export function fuseObstacle(): string | null {
  if (Deno.uid() !== 0) return "this test runs as root";
  try {
    Deno.openSync("/dev/fuse", { read: true, write: true }).close();
    return null;
  } catch {
    return "/dev/fuse cannot be opened";
  }
}
