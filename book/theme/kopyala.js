// Adds a copy button to each manifest.
"use strict";
(() => {
  const [copy, copied, selected] = document.documentElement.lang === "en"
    ? ["Copy", "Copied", "Selected: press Ctrl-C"]
    : ["Kopyala", "Kopyalandı", "Seçildi: Ctrl-C'ye basın"];
  for (const box of document.querySelectorAll(".dosya")) {
    const listing = box.querySelector("pre");
    const button = Object.assign(document.createElement("button"), { type: "button", className: "button plain", textContent: copy });
    button.setAttribute("aria-live", "polite");
    button.onclick = async () => {
      try {
        await navigator.clipboard.writeText(`${listing.textContent}\n`);
        button.textContent = copied;
      } catch {
        // A page that is served over plain HTTP has no clipboard API.
        getSelection().selectAllChildren(listing);
        button.textContent = document.execCommand("copy") ? copied : selected;
      }
      setTimeout(() => { button.textContent = copy; }, 2500);
    };
    box.firstElementChild.append(button);
  }
})();
