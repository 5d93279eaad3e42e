import { slowTutorials, tutorials } from "../manual/openings.ts";
import { testPages } from "./follow_pages.ts";

testPages(tutorials.filter((page) => !slowTutorials.includes(page)));
