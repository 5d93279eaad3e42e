import { testSeeds } from "../sim/seed_range.ts";

// tests/sim/sim_test.ts runs the first 100, and `deno task soak` 10,000.
testSeeds(101, 200);
