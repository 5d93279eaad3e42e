const pollMs = 20;
const patienceMs = 30_000;

/** Asks until the answer is neither undefined nor false: controllers work in their own time. */
export async function eventually<T>(what: string, ask: () => Promise<T | undefined | false>): Promise<T> {
  for (let passed = 0; passed < patienceMs; passed += pollMs) {
    const answer = await ask();
    if (answer !== undefined && answer !== false) return answer;
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
  throw new Error(`not within ${patienceMs / 1000} s: ${what}`);
}
