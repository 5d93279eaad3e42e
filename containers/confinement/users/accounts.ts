/** The largest valid user or group ID, as in runc. */
export const maxId = 0x7fff_ffff;

export interface Account {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly home: string;
}

export interface Group {
  readonly name: string;
  readonly gid: number;
  readonly members: readonly string[];
}

/** Parses /etc/passwd. Malformed lines are skipped, as C libraries do. */
export function parsePasswd(text: string): Account[] {
  return linesOf(text).flatMap((line) => {
    const [name = "", , uid, gid, , home = ""] = line.split(":");
    const user = parseNumericId(uid);
    const group = parseNumericId(gid);
    return name === "" || user === null || group === null ? [] : [{ name, uid: user, gid: group, home }];
  });
}

/** Parses /etc/group. Malformed lines are skipped. */
export function parseGroups(text: string): Group[] {
  return linesOf(text).flatMap((line) => {
    const [name = "", , id, members = ""] = line.split(":");
    const gid = parseNumericId(id);
    return name === "" || gid === null
      ? []
      : [{ name, gid, members: members.split(",").filter((each) => each !== "") }];
  });
}

function linesOf(text: string): string[] {
  return text.split("\n").map((line) => line.trim()).filter((line) => line !== "" && !line.startsWith("#"));
}

/** Parses a numeric user or group ID. Any other text gives null. */
export function parseNumericId(text: string | undefined): number | null {
  if (text === undefined || !/^\d{1,10}$/.test(text)) return null;
  const id = Number(text);
  return id <= maxId ? id : null;
}
