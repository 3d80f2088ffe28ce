// Arama: src/teaching/book_builder/site/search.rs ile aynı kurallar; orada değişen burada da değişir.
"use strict";
(() => {
  const DUZ = { ı: "i", i: "i", î: "i", ç: "c", ğ: "g", ö: "o", ş: "s", ü: "u", û: "u", â: "a" };
  const KOK = 4;
  const EK_EN_COK = 3;
  const SIK = 8;
  const KUCUK = new Set(("ama bir bu da de icin ile ise kim mi mu nasil ne neden nedir nerede olur the ve veya "
    + "ya").split(" "));
  const EKLER = ("a ca ce ci da dan de den e i im in ki la lar le ler li lik lu n na nda ndan nde nden ne ni nin "
    + "nu nun si siz su suz ta tan te ten u um un ya ye yi yla yle yu").split(" ");
  /**
   * Every key press searches the whole index, so what depends only on a word or a page is computed once.
   * @template K, V @param {(key: K) => V} compute @returns {(key: K) => V}
   */
  const memoized = (compute) => {
    const results = new Map();
    return (key) => results.get(key) ?? results.set(key, compute(key)).get(key);
  };
  const katla = memoized((soz) => Array.from(soz.replace(/[Iİ]/g, "i").toLowerCase())
    .map((harf) => DUZ[harf] || harf).join(""));
  const kucult = (soz) => soz.replace(/I/g, "ı").replace(/İ/g, "i").toLowerCase();
  const ENGLISH_SMALL = new Set("an and are do does how in is of the to what when why".split(" "));
  const ENGLISH_ENDINGS = ["ies", "ied", "ing", "ed", "es", "e", "s", "y"];
  const stemmed = (text) => text.toLowerCase().replace(/[\p{L}\p{N}]+/gu, (word) => {
    if (ENGLISH_SMALL.has(word)) return "";
    const ending = ENGLISH_ENDINGS.find((one) => word.endsWith(one) && word.length - one.length >= 3);
    return ending && !word.endsWith("ss") ? word.slice(0, -ending.length) : word;
  });
  const sozler = (metin) => metin.split(/[^\p{L}\p{N}'’]+/u)
    .map((soz) => kucult(soz.replace(/^['’]+/, "").split(/['’]/)[0]))
    .filter((soz) => Array.from(soz).length > 1);
  const ekleri = (kalan, enCok) => kalan === ""
    || (enCok > 0 && EKLER.some((ek) => kalan.startsWith(ek) && ekleri(kalan.slice(ek.length), enCok - 1)));
  const ekMi = (kalan, enCok) => ekleri(katla(kalan), enCok);
  const harfiyle = (yazilan, soz) => {
    if (yazilan === soz) return 3;
    let ortak = 0;
    while (ortak < yazilan.length && ortak < soz.length && yazilan[ortak] === soz[ortak]) ortak += 1;
    if (ortak === yazilan.length) return ortak >= KOK || ekMi(soz.slice(ortak), EK_EN_COK) ? 2 : 0;
    if (ortak >= Math.min(KOK, soz.length)
      && ekMi(yazilan.slice(ortak), EK_EN_COK) && ekMi(soz.slice(ortak), EK_EN_COK)) return 2;
    const kok = ortak === soz.length
      ? ortak >= KOK
      : ortak > KOK && ortak + EK_EN_COK >= Math.min(yazilan.length, soz.length);
    return kok ? 1 : 0;
  };
  // Nokta ve kuyruk yazıldıysa sayılır ("uç" ile "üç" ayrıdır), yazılmadıysa sayılmaz.
  const uyar = (yazilan, soz) => {
    const yalin = katla(yazilan);
    const duz = harfiyle(yalin, katla(soz));
    return yalin === yazilan ? duz : Math.min(harfiyle(yazilan, soz), duz);
  };
  const bicimi = (yazilan, soz) => {
    const [uzun, kisa] = [katla(yazilan), katla(soz)];
    return uzun.startsWith(kisa) && ekMi(uzun.slice(kisa.length), EK_EN_COK);
  };
  const anlamlar = (sorgu, terimler) => {
    const hepsi = sozler(sorgu);
    const anlamli = hepsi.filter((soz) => !KUCUK.has(katla(soz)));
    const yazilan = anlamli.length === 0 ? hepsi : anlamli;
    const cikan = [yazilan];
    for (const [bir, iki] of terimler) {
      for (const [olan, yeni] of [[bir, iki], [iki, bir]]) {
        if (olan.every((parca) => yazilan.some((soz) => bicimi(soz, parca)))) {
          const kalan = yazilan.filter((soz) => !olan.some((parca) => bicimi(soz, parca)));
          cikan.push([...kalan, ...yeni]);
        }
      }
    }
    return cikan;
  };
  /** A page's words with their counts, by their first letter. Words that match have the same one. */
  const wordsOf = memoized((sayfa) => {
    const groups = memoized(() => []);
    for (const entry of Object.entries(sayfa.words)) groups(katla(entry[0])[0]).push(entry);
    return groups;
  });
  const puan = (sayfa, yazilan) => {
    const enIyi = (liste) => liste.reduce((en, soz) => Math.max(en, uyar(yazilan, soz)), 0);
    let uyum = 0;
    let siklik = 0;
    for (const [soz, sayi] of wordsOf(sayfa)(katla(yazilan)[0])) {
      const bu = uyar(yazilan, soz);
      uyum = Math.max(uyum, bu);
      if (bu > 1) siklik += sayi;
    }
    return enIyi(sayfa.names) * 8 + enIyi(sayfa.heads) * 4 + uyum * 2 + Math.min(siklik, SIK);
  };
  const scoresOf = memoized((sayfa) => memoized((yazilan) => puan(sayfa, yazilan)));
  const harfiyleBul = (dizin, sorgu) => {
    const hepsi = anlamlar(sorgu, dizin.terms);
    const toplam = (sayfa, yazilan) => {
      const her = yazilan.map(scoresOf(sayfa));
      return her.includes(0) ? 0 : her.reduce((a, b) => a + b, 0);
    };
    const enIyi = (sayfa) => Math.max(...hepsi.map((yazilan, sira) => toplam(sayfa, yazilan) * (sira === 0 ? 4 : 3)));
    return dizin.pages
      .map((sayfa) => ({ sayfa, puan: enIyi(sayfa) }))
      .filter(({ puan: alinan }) => alinan > 0)
      .sort((a, b) => b.puan - a.puan || (a.sayfa.page < b.sayfa.page ? -1 : 1))
      .map(({ sayfa }) => sayfa);
  };
  const bul = (dizin, yazilan) => {
    const sorgu = dizin.english ? stemmed(yazilan) : yazilan;
    const bulunan = harfiyleBul(dizin, sorgu);
    const yalin = katla(sorgu);
    return bulunan.length === 0 && yalin !== sorgu ? harfiyleBul(dizin, yalin) : bulunan;
  };
  if (typeof document === "undefined") {
    module.exports = { bul };
    return;
  }
  const kok = new URL("..", document.currentScript.src);
  const english = document.documentElement.lang === "en";
  const indexed = (text) => (english ? stemmed(text) : text);
  const kutu = document.getElementById("sorgu");
  const yer = document.getElementById("sonuclar");
  // Dizin bir betiktir: dosya olarak açılan sayfada da yüklenir.
  let yuklenen = null;
  const yukle = () => {
    yuklenen ??= new Promise((oldu) => {
      const betik = document.createElement("script");
      betik.src = new URL("theme/dizin.js", kok);
      betik.onload = () => oldu(true);
      betik.onerror = () => {
        // The next key press tries again.
        yuklenen = null;
        oldu(false);
      };
      document.head.append(betik);
    });
    return yuklenen;
  };
  /** The sentences of a page that can be quoted, with their words. The heading of a glossary's row is its term in both languages. */
  const sentencesOf = memoized((sayfa) => (arama_metni[sayfa.page] || []).flatMap(([yer, baslik, metin]) => {
    const terms = baslik.includes(" · ") ? baslik.split(" · ") : [];
    const names = terms.map((term) => katla(sozler(indexed(term)).join(" ")));
    return metin.split("\n").flatMap((line) => line.split(/(?<=[.!?:]) (?=\p{Lu})/u).map((soz) => {
      const [words, isAnswer] = [sozler(indexed(`${terms.join(" ")} ${soz}`)), line.startsWith("\t")];
      // A few words, as in a table's cell, make a poorer quote than a sentence, and a hidden answer makes none.
      const weight = isAnswer ? 0.01 : words.length >= 4 || terms.length > 0 ? 1 : 0.3;
      return { yer, baslik, metin, names, soz: isAnswer ? "" : soz, words, weight };
    }));
  }));
  /** How well each sentence of a page matches a typed word. */
  const matchesOf = memoized((sayfa) => memoized((yazilan) => {
    const match = memoized((soz) => uyar(yazilan, soz));
    return sentencesOf(sayfa).map(({ words }) => Math.max(0, ...words.map(match)));
  }));
  // Aranan sözlerin en çoğunu taşıyan cümle ve bulunduğu başlık.
  const cumle = (sayfa, sorgu) => {
    const matches = anlamlar(indexed(sorgu), arama_dizini.terms).flat().map(matchesOf(sayfa));
    const typed = katla(sozler(indexed(sorgu)).join(" "));
    let en = { puan: 0 };
    for (const [index, { yer, baslik, metin, names, soz, weight }] of sentencesOf(sayfa).entries()) {
      if (names.includes(typed)) return { yer, baslik, soz: metin };
      const toplam = weight * matches.reduce((hep, own) => hep + own[index], 0);
      if (toplam > en.puan) en = { puan: toplam, yer, baslik, soz };
    }
    return en;
  };
  const PAGES_SHOWN = 8;
  /** So much of a sentence tells it from the others of its section. */
  const QUOTE_LENGTH = 60;
  const make = (tag, properties, ...children) => {
    const element = Object.assign(document.createElement(tag), properties);
    element.append(...children);
    return element;
  };
  document.head.append(make("link", { rel: "stylesheet", href: new URL("theme/search.css", kok) }));
  const close = () => yer.replaceChildren();
  /** Opens the folds around the found sentence, and scrolls to it. */
  const land = (address) => {
    const squeeze = (text) => text.replace(/\s/g, "");
    const quote = squeeze(address.searchParams.get("hit") ?? "");
    const section = document.getElementById(decodeURIComponent(address.hash.slice(1)));
    const isBelow = (node) => !section || node.contains(section) || section.compareDocumentPosition(node) & Node.DOCUMENT_POSITION_FOLLOWING;
    const blocks = [...document.querySelectorAll("main :is(p, li, tr, pre, label, summary, legend, figcaption, h3)")];
    const target = blocks.find((node) => quote && isBelow(node) && squeeze(node.textContent).includes(quote)) ?? section;
    if (!target) return;
    for (let fold = target.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
    document.querySelector(".found")?.classList.remove("found");
    target.classList.add("found");
    (target.offsetParent ? target : section)?.scrollIntoView({ block: "center" });
  };
  /** Marks the visit as a look, which does not replace the reader's place: see lesson/looking.js. */
  const look = (address) => {
    land(address);
    history.replaceState({ ...history.state, looking: { top: scrollY } }, "");
  };
  const drawResult = (sayfa, sorgu) => {
    const { yer: id, baslik: ad, soz } = cumle(sayfa, sorgu);
    const address = new URL(sayfa.page, kok);
    if (id) address.hash = id;
    address.searchParams.set("hit", [...soz ?? ""].slice(0, QUOTE_LENGTH).join(""));
    const bag = make("a", { href: address }, ad ? `${sayfa.title} › ${ad}` : sayfa.title);
    bag.onclick = (event) => {
      if (event.ctrlKey || event.metaKey || event.shiftKey) return;
      // The list is gone by the time the browser would follow the link.
      event.preventDefault();
      close();
      kutu.blur();
      if (address.pathname === location.pathname) look(address);
      else location.assign(address);
    };
    const hidden = english ? "In the answer to a question of this section." : "Bu kısımdaki bir sorunun yanıtında geçiyor.";
    return make("li", {}, bag, ...(soz === undefined ? [] : [make("p", {}, soz || hidden)]));
  };
  const goster = async (limit = PAGES_SHOWN) => {
    const isLoaded = await yukle();
    const sorgu = kutu.value;
    if (sozler(sorgu).length === 0) return close();
    const bulunan = isLoaded ? bul(arama_dizini, sorgu) : [];
    const [none, failed, pages, all, closing] = english
      ? ["No page has it.", "The search could not be loaded. Press Enter to try again.", bulunan.length === 1 ? "page" : "pages", "Show all", "Close"]
      : ["Hiçbir sayfada bulunamadı.", "Arama yüklenemedi. Yeniden denemek için Enter’a basın.", "sayfa", "Tümünü göster", "Kapat"];
    const button = (text, onclick) => make("button", { type: "button", className: "button", onclick }, text);
    const count = bulunan.length > 0 ? `${bulunan.length} ${pages}` : isLoaded ? none : failed;
    const liste = make("ul", {}, ...bulunan.slice(0, limit).map((sayfa) => drawResult(sayfa, sorgu)));
    yer.replaceChildren(make("p", {}, count, button(closing, close)), liste, ...(bulunan.length > limit ? [button(all, () => goster(Infinity))] : []));
  };
  kutu.onfocus = null;
  kutu.addEventListener("input", () => goster());
  kutu.addEventListener("focus", () => goster());
  kutu.form.addEventListener("submit", (olay) => { olay.preventDefault(); goster(); });
  addEventListener("keydown", ({ key }) => key === "Escape" && close());
  addEventListener("click", (event) => event.composedPath().some((node) => node === yer || node === kutu.form) || close());
  const arrival = new URL(location.href);
  if (arrival.searchParams.has("hit")) {
    history.replaceState(history.state, "", arrival.pathname + arrival.hash);
    Prova.run(() => look(arrival));
  }
  // Bu betik yüklenirken yazılmış olanlar.
  if (document.activeElement === kutu || kutu.value && !arrival.searchParams.has("hit")) goster();
})();
