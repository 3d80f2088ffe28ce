//! English names of the clients in the built-in scenarios.
//!
//! A client's name seeds the random arrival times of its requests. The simulation therefore keeps the Turkish
//! name, and translates it only for output.

use crate::explanation::Subject;
use crate::runner::Run;
use crate::scenario::load::parse_action;
use crate::scenario::steps::Action;
use crate::simulation_texts::Lang;

const NAMES: &[(&str, &str)] = &[
    ("müşteriler", "customers"),
    ("müşteri", "customer"),
    ("siparişler", "orders"),
    ("sayfalar", "page data"),
    ("yöneticiler", "managers"),
    ("muhasebe", "accounting"),
    ("kalabalık", "crowd"),
    ("n1'den", "from n1"),
    ("n2'den", "from n2"),
    ("n3'ten", "from n3"),
    ("n1'dekiler", "users on n1"),
    ("n2'dekiler", "users on n2"),
    ("n3'tekiler", "users on n3"),
    ("ödemeler", "payments"),
    ("mağaza", "shop"),
    ("sepet", "cart"),
    ("nöbetçi", "monitor"),
    ("deneyen", "tester"),
    ("rastgele", "random"),
    ("yapışkan", "sticky"),
    ("vitrine bakan", "storefront visitor"),
    ("sepete bakan", "cart visitor"),
    ("takma adla", "by alias"),
    ("içeriden", "from inside"),
    ("dışarıdan", "from outside"),
    ("ödeyen", "payer"),
    ("yanlış adres", "wrong address"),
    ("boş düğümden", "via an empty node"),
    ("boş düğümden yerel", "local via an empty node"),
    ("her düğümden", "via any node"),
    ("buluttan", "from the cloud"),
    ("yakın", "nearby"),
    ("yerel", "local"),
    ("adresle", "by address"),
    ("birinciler", "first group"),
    ("ikinciler", "second group"),
];

/// The display name of a client in `lang`.
pub fn client_name(lang: Lang, name: &str) -> &str {
    let english = NAMES.iter().find(|(turkish, _)| lang == Lang::En && *turkish == name);
    english.map_or(name, |(_, english)| english)
}

/// The display name of a process. Clients are named `client:NAME`.
pub fn process_name(lang: Lang, name: &str) -> String {
    let localize = |client| format!("client:{}", client_name(lang, client));
    name.strip_prefix("client:").map_or_else(|| name.to_owned(), localize)
}

/// Replaces a client's display name in a typed step by the name that the scenario declares, which a saved session
/// needs.
pub fn with_declared_client_name(step: &str, run: &Run) -> String {
    if let Ok(Action::LoadChange(change)) = parse_action(step, Lang::En)
        && let Some(name) = Subject::client(run, &change.traffic.value)
    {
        let typed = format!("{:?}", change.traffic.value);
        return step.replacen(&typed, &format!("{:?}", name.as_str()), 1);
    }
    step.to_owned()
}
