// What a chapter needs only after the reader's first touch, or near its end. The text does not wait for it.
import {} from "./lesson/quiz.js";
import {} from "./lesson/ending.js";
import {} from "./lesson/looking.js";
import {} from "./panel/sheet-history.js";
import {} from "./panel/work-bar.js";
