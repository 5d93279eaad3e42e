import { testSeeds } from "../sim/seed_range.ts";

// tests/sim/sim_test.ts runs the first 100.
testSeeds(101, 400);
