import { readme, testPages } from "./follow_pages.ts";

testPages([readme]);
