// Plays the recorded stages of a book that was built without the engine, and gives the table of a setting its slider.
"use strict";
(() => {
  const sakla = (ad, deger) => {
    try {
      if (deger === undefined) return localStorage.getItem(ad);
      localStorage.setItem(ad, deger);
    } catch { /* gizli pencerede saklanmaz */ }
    return null;
  };
  const ekle = (yer, ad, nitelikler) => {
    const yeni = Object.assign(document.createElement(ad), nitelikler);
    yer.append(yeni);
    return yeni;
  };
  const dil = document.documentElement.lang;
  const de = (tr, en) => (dil === "en" ? en : tr);
  const tez = matchMedia("(prefers-reduced-motion: reduce)").matches;

  const sahne = (kutu) => {
    const { a, adim, son } = kutu.dataset;
    const seritler = [...kutu.querySelectorAll(".serit")];
    const sozler = [...kutu.querySelectorAll("li")].map((li) => ({ i: +li.dataset.i, soz: li.textContent, li }));
    const sonuc = kutu.querySelector(".sonuc");
    const kumanda = document.createElement("div");
    kumanda.className = "kumanda";
    kutu.querySelector("figcaption").after(kumanda);
    const dugme = ekle(kumanda, "button", { type: "button", className: "button" });
    const kay = ekle(kumanda, "input", { type: "range", min: 0, max: son, value: 0, ariaLabel: de("Sanal saat", "Virtual clock") });
    if (document.fullscreenEnabled) {
      const yansit = ekle(kumanda, "button", { type: "button", className: "button plain yansit", textContent: de("Yansıt", "Full screen") });
      yansit.onclick = () => (document.fullscreenElement ? document.exitFullscreen() : kutu.requestFullscreen());
    }
    const soyle = document.createElement("p");
    soyle.className = "soyle";
    soyle.setAttribute("role", "status");
    kumanda.after(soyle);
    let saat = 0;
    let tahmin = "";
    const saniye = (i) => ((+a + i * adim) / 1000).toLocaleString(dil, { maximumFractionDigits: 2 });
    const ciz = () => {
      const i = +kay.value;
      kutu.style.setProperty("--p", `${(100 * i) / son}%`);
      for (const serit of seritler) {
        let yer = (100 * i) / (+son + 1) + 0.01;
        const simdi = [...serit.querySelectorAll("i")].find((parca) => (yer -= parseFloat(parca.style.width)) < 0);
        serit.querySelector(".simdi").textContent = simdi ? simdi.textContent : "";
      }
      const su = sozler.filter((one) => one.i <= i).pop();
      const soz = su ? su.soz : "";
      if (su && soyle.textContent !== soz) soyle.replaceChildren(...su.li.cloneNode(true).childNodes);
      kay.setAttribute("aria-valuetext", `${saniye(i)} ${de("saniye", "seconds")}`);
      if (sonuc) {
        sonuc.hidden = i < Math.max(...sozler.map((one) => one.i));
        sonuc.querySelector("em")?.remove();
        if (tahmin) sonuc.prepend(Object.assign(document.createElement("em"), { textContent: `${de("Tahmininiz", "Your prediction")}: ${tahmin}` }));
      }
    };
    const dur = () => {
      clearTimeout(saat);
      saat = 0;
      dugme.textContent = tez ? de("Sonraki an ▸", "Next moment ▸") : de("▶ Oynat", "▶ Play");
    };
    // Bir sonraki cümleye dek akar, cümle okunacak kadar bekler.
    const yuru = () => {
      const i = +kay.value;
      if (i >= son) return dur();
      const sira = sozler.find((one) => one.i > i);
      const hedef = sira ? sira.i : +son;
      kay.value = Math.min(hedef, i + Math.max(1, Math.round(son / 160)));
      ciz();
      const vardi = sira && +kay.value === hedef;
      saat = setTimeout(yuru, vardi ? 1200 + sira.soz.length * 35 : 50);
      return undefined;
    };
    dugme.onclick = () => {
      if (+kay.value >= son) kay.value = 0;
      if (tez) {
        const sira = sozler.find((one) => one.i > +kay.value);
        kay.value = sira ? sira.i : son;
        ciz();
      } else if (saat) dur();
      else {
        dugme.textContent = de("❚❚ Duraklat", "❚❚ Pause");
        yuru();
      }
    };
    kay.oninput = () => { dur(); ciz(); };
    // Metindeki bir an, sahneyi o ana götürür.
    for (const bag of document.querySelectorAll(`a[href="#${kutu.id}"][data-i]`)) {
      bag.addEventListener("click", () => {
        if (kay.disabled) return;
        dur();
        kay.value = Math.min(+bag.dataset.i, +son);
        ciz();
      });
    }
    kutu.classList.add("canli");
    dur();
    ciz();

    const soru = document.querySelector(`form[data-sahne="${kutu.id}"]`);
    if (!soru) return;
    const ac = (secilen) => {
      tahmin = secilen ? secilen.parentNode.textContent.trim() : "";
      if (tahmin && soru.dataset.dogru) tahmin += secenekler[soru.dataset.dogru] === secilen ? de(" (✔ doğru)", " (✔ right)") : de(" (✖ tutmadı)", " (✖ not so)");
      for (const yanit of document.querySelectorAll(`.yanit[data-sahne="${kutu.id}"]`)) yanit.open ||= Boolean(secilen);
      dugme.disabled = kay.disabled = false;
      kutu.classList.remove("kilitli");
      atla.hidden = true;
      ciz();
    };
    const atla = ekle(soru, "button", { type: "button", className: "button plain", textContent: de("Önce okumak istiyorum", "I want to read first") });
    atla.onclick = () => ac(null);
    dugme.disabled = kay.disabled = true;
    kutu.classList.add("kilitli");
    soyle.textContent = de("Önce tahmin edin, sonra oynatın.", "Predict first, then play.");
    const secenekler = [...soru.querySelectorAll("input")];
    soru.onchange = (olay) => {
      sakla(kutu.id, secenekler.indexOf(olay.target));
      ac(olay.target);
    };
    const eski = secenekler[sakla(kutu.id) ?? -1];
    if (eski) {
      eski.checked = true;
      ac(eski);
    }
  };

  const ayar = (kutu) => {
    const basliklar = [...kutu.querySelectorAll("thead th")].map((th) => th.textContent);
    const satirlar = [...kutu.querySelectorAll("tbody tr")];
    const kumanda = document.createElement("div");
    kumanda.className = "kumanda";
    kutu.querySelector("figcaption").after(kumanda);
    const kay = ekle(kumanda, "input", { type: "range", min: 0, max: satirlar.length - 1, ariaLabel: basliklar[0] });
    kay.value = satirlar.findIndex((tr) => tr.className === "secili");
    const soyle = ekle(kumanda, "p", { className: "soyle" });
    soyle.setAttribute("role", "status");
    kay.oninput = () => {
      satirlar.forEach((tr, sira) => { tr.className = sira === +kay.value ? "secili" : ""; });
      const hucreler = [...satirlar[kay.value].children].map((th) => th.textContent);
      kay.setAttribute("aria-valuetext", hucreler[0]);
      soyle.textContent = hucreler.map((soz, sira) => `${basliklar[sira]}: ${soz}`).join(" · ");
    };
    kay.oninput();
  };

  // Beside a workbench, its player plays the stages.
  document.querySelectorAll("html:not(.bench) .sahne").forEach(sahne);
  document.querySelectorAll(".ayar").forEach(ayar);
})();
