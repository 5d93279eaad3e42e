import type { Story } from "./story.ts";

/**
 * Removes moves from a story for as long as it still differs. A play takes minutes however many stories share it, so each
 * round tries its candidates together: first the story without each single move, and then without several of the moves
 * that proved needless.
 * @param differ returns for each story whether it differs
 */
export async function shrink(story: Story, differ: (stories: readonly Story[]) => Promise<boolean[]>): Promise<Story> {
  let smallest = story;
  for (;;) {
    const { moves } = smallest;
    const without = (dropped: readonly number[]): Story => ({
      ...story,
      moves: moves.filter((_, i) => !dropped.includes(i)),
    });
    const singles = await differ(moves.map((_, i) => without([i])));
    const needless = moves.flatMap((_, i) => singles[i] ? [i] : []);
    if (needless.length === 0) return smallest;
    const larger = needless.slice(1).map((_, i) => without(needless.slice(0, i + 2)));
    const differing = larger.length === 0 ? [] : await differ(larger);
    smallest = larger.findLast((_, i) => differing[i]) ?? without(needless.slice(0, 1));
  }
}
