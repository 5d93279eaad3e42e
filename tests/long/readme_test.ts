import { gettingStarted, readme, testPages } from "./follow_pages.ts";

testPages([readme, gettingStarted]);
