import { testPages } from "../long/follow_pages.ts";
import { slowTutorials } from "../manual/openings.ts";

testPages(slowTutorials);
