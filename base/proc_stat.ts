/**
 * Returns field `number` (3 or higher, as in proc(5)) of /proc/PID/stat, or "" if it is absent. Counting starts after
 * the last `)`, because field 2, the program name, may contain spaces and parentheses.
 */
export function procStatField(stat: string, number: number): string {
  return stat.slice(stat.lastIndexOf(")") + 2).split(" ")[number - 3] ?? "";
}
