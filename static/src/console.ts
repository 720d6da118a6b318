// The entry point of the console's scripts. Without scripts, users can still read pages and submit forms.
import htmx from "htmx.org";
import { watchAnnouncement } from "./announcement.ts";
import { followBookmarks } from "./bookmarks.ts";
import { watchConnection } from "./connection.ts";
import { bindKeys } from "./keys.ts";
import { bindPalette } from "./palette.ts";
import { bindConfirmations } from "./confirm.ts";
import { enhance } from "./enhance.ts";
import { bindEnvironments } from "./environments.ts";
import { watchLive } from "./live.ts";
import { bindLogin } from "./login.ts";
import { watchOutcomes } from "./outcomes.ts";
import { replayInput } from "./page.ts";
import { bindRefocus } from "./refocus.ts";
import { bindReview } from "./review.ts";
import { bindShortcuts } from "./shortcuts.ts";
import { keepSteady } from "./steady.ts";
import { reportZone } from "./times.ts";
import { guardUnsaved } from "./unsaved.ts";

reportZone();
followBookmarks();
bindLogin();
bindReview();
document.documentElement.classList.add("script");
enhance(document);
bindConfirmations();
bindRefocus();
guardUnsaved();
bindKeys();
bindEnvironments();
bindPalette();
bindShortcuts();
watchAnnouncement();
watchConnection();
keepSteady();
watchLive();
watchOutcomes();
htmx.process(document.body); // htmx itself would do this only in a later task
replayInput(document);

// htmx, the activity and the editor's review may insert elements that need enhancements, too.
document.addEventListener("htmx:after:swap", () => enhance(document));
document.addEventListener("nacre:inserted", (event) => enhance(event.target as HTMLElement));
