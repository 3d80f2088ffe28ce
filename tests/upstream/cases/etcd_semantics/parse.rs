//! Converts recorded steps to etcd requests.

use prova_wire::etcd::{
    AlarmAction, AlarmRequest, CompactRequest, Compare, CompareOp, CompareTarget,
    DeleteRangeRequest, EtcdRequest, KeyRange, LeaseGrantRequest, LeaseId, LeaseTimeToLiveRequest,
    NO_LEASE, PutRequest, RangeFilter, RangeRequest, RequestOp, SortOrder, SortTarget, TxnRequest,
    WatchCreateRequest, WatchFilters,
};
use serde_json::Value;

use crate::cases::case::text_or;

/// The case's leases in creation order. The first is named L1.
pub(super) type Leases = [LeaseId];

pub(super) fn parse_request(
    op: &str,
    args: &Value,
    leases: &Leases,
) -> Result<EtcdRequest, String> {
    Ok(match op {
        "get" => EtcdRequest::Range(parse_range(args)?),
        "put" => EtcdRequest::Put(parse_put(args, leases)?),
        "del" => EtcdRequest::DeleteRange(parse_delete(args)),
        "txn" => EtcdRequest::Txn(parse_txn(args, leases)?),
        "compact" => EtcdRequest::Compact(CompactRequest {
            revision: integer_field(args, "rev"),
            physical: is_flag_set(args, "physical"),
        }),
        "lease_grant" => EtcdRequest::LeaseGrant(LeaseGrantRequest {
            ttl: integer_field(args, "ttl"),
            id: resolve_lease(args, "id", leases)?,
        }),
        "lease_revoke" => EtcdRequest::LeaseRevoke(resolve_lease(args, "id", leases)?),
        "lease_keepalive" => EtcdRequest::LeaseKeepAlive(resolve_lease(args, "id", leases)?),
        "lease_ttl" => EtcdRequest::LeaseTimeToLive(LeaseTimeToLiveRequest {
            id: resolve_lease(args, "id", leases)?,
            keys: is_flag_set(args, "keys"),
        }),
        "lease_list" => EtcdRequest::LeaseLeases,
        "alarm_list" => alarm(AlarmAction::Get),
        "alarm_disarm" => alarm(AlarmAction::Deactivate),
        "hash_kv" => EtcdRequest::HashKv(integer_field(args, "rev")),
        "defrag" => EtcdRequest::Defragment,
        _ => return Err("unknown operation".to_owned()),
    })
}

fn alarm(action: AlarmAction) -> EtcdRequest {
    EtcdRequest::Alarm(AlarmRequest { action, member_id: 0, alarm: None })
}

fn parse_range(args: &Value) -> Result<RangeRequest, String> {
    let mut range = RangeRequest::new(key_range(args));
    range.revision = integer_field(args, "rev");
    range.limit = integer_field(args, "limit");
    range.sort_order = match text_or(args, "order", "NONE") {
        "NONE" => SortOrder::None,
        "ASCEND" => SortOrder::Ascend,
        "DESCEND" => SortOrder::Descend,
        other => return Err(format!("unknown order {other}")),
    };
    range.sort_target = match text_or(args, "sort_by", "KEY") {
        "KEY" => SortTarget::Key,
        "VERSION" => SortTarget::Version,
        "CREATE" => SortTarget::Create,
        "MODIFY" | "MOD" => SortTarget::Mod,
        "VALUE" => SortTarget::Value,
        other => return Err(format!("unknown sort field {other}")),
    };
    range.serializable = is_flag_set(args, "serializable");
    range.keys_only = is_flag_set(args, "keys_only");
    range.count_only = is_flag_set(args, "count_only");
    range.filter = RangeFilter {
        min_mod_revision: integer_field(args, "min_mod_revision"),
        max_mod_revision: integer_field(args, "max_mod_revision"),
        min_create_revision: integer_field(args, "min_create_revision"),
        max_create_revision: integer_field(args, "max_create_revision"),
    };
    Ok(range)
}

fn parse_put(args: &Value, leases: &Leases) -> Result<PutRequest, String> {
    let mut put = PutRequest::new(text_or(args, "key", ""), text(args, "value").as_str());
    put.lease = resolve_lease(args, "lease", leases)?;
    put.prev_kv = is_flag_set(args, "prev_kv");
    put.ignore_value = is_flag_set(args, "ignore_value");
    put.ignore_lease = is_flag_set(args, "ignore_lease");
    Ok(put)
}

fn parse_delete(args: &Value) -> DeleteRangeRequest {
    DeleteRangeRequest { range: key_range(args), prev_kv: is_flag_set(args, "prev_kv") }
}

fn parse_txn(args: &Value, leases: &Leases) -> Result<TxnRequest, String> {
    let list = |field: &str| args.get(field).and_then(Value::as_array).cloned().unwrap_or_default();
    let ops = |field: &str| -> Result<Vec<RequestOp>, String> {
        list(field).iter().map(|step| request_op(step, leases)).collect()
    };
    Ok(TxnRequest {
        compare: list("compare")
            .iter()
            .map(|c| parse_compare(c, leases))
            .collect::<Result<_, _>>()?,
        success: ops("success")?,
        failure: ops("failure")?,
    })
}

fn request_op(step: &Value, leases: &Leases) -> Result<RequestOp, String> {
    let args = &step["args"];
    Ok(match text_or(step, "op", "") {
        "get" => RequestOp::Range(parse_range(args)?),
        "put" => RequestOp::Put(parse_put(args, leases)?),
        "del" => RequestOp::DeleteRange(parse_delete(args)),
        "txn" => RequestOp::Txn(parse_txn(args, leases)?),
        other => return Err(format!("unknown operation {other:?} in a txn")),
    })
}

fn parse_compare(args: &Value, leases: &Leases) -> Result<Compare, String> {
    let op = match text_or(args, "op", "") {
        "=" => CompareOp::Equal,
        "!=" => CompareOp::NotEqual,
        ">" => CompareOp::Greater,
        "<" => CompareOp::Less,
        other => return Err(format!("unknown relation {other:?}")),
    };
    let target = match text_or(args, "target", "") {
        "version" => CompareTarget::Version(integer_field(args, "value")),
        "create" => CompareTarget::Create(integer_field(args, "value")),
        "mod" => CompareTarget::Mod(integer_field(args, "value")),
        "value" => CompareTarget::Value(text(args, "value").into()),
        "lease" => CompareTarget::Lease(resolve_lease(args, "value", leases)?),
        other => return Err(format!("unknown field {other:?} to compare")),
    };
    Ok(Compare { range: key_range(args), op, target })
}

pub(super) fn parse_watch(args: &Value) -> Result<WatchCreateRequest, String> {
    let mut filters = WatchFilters::default();
    let named = args.get("filters").and_then(Value::as_array).cloned().unwrap_or_default();
    for filter in named {
        match filter.as_str().unwrap_or("").to_ascii_uppercase().as_str() {
            "NOPUT" => filters.no_put = true,
            "NODELETE" => filters.no_delete = true,
            other => return Err(format!("unknown filter {other:?}")),
        }
    }
    Ok(WatchCreateRequest {
        start_revision: integer_field(args, "rev"),
        prev_kv: is_flag_set(args, "prev_kv"),
        progress_notify: is_flag_set(args, "progress_notify"),
        filters,
        ..WatchCreateRequest::new(key_range(args))
    })
}

fn key_range(args: &Value) -> KeyRange {
    let key = text_or(args, "key", "");
    if is_flag_set(args, "prefix") {
        KeyRange::prefix(key)
    } else if is_flag_set(args, "from_key") {
        KeyRange::from_key(key)
    } else {
        KeyRange::from_wire(key, text_or(args, "range_end", ""))
    }
}

/// Resolves a lease name such as `L1`, or a numeric ID.
fn resolve_lease(args: &Value, field: &str, leases: &Leases) -> Result<LeaseId, String> {
    let Some(name) = args.get(field).and_then(Value::as_str) else {
        return Ok(args.get(field).and_then(Value::as_i64).unwrap_or(NO_LEASE));
    };
    let position = name.strip_prefix('L').and_then(|n| n.parse::<usize>().ok());
    let id = position.and_then(|n| leases.get(n.checked_sub(1)?)).copied();
    id.ok_or_else(|| format!("unknown lease {name}"))
}

fn integer_field(args: &Value, field: &str) -> i64 {
    args.get(field).and_then(Value::as_i64).unwrap_or(0)
}

fn is_flag_set(args: &Value, field: &str) -> bool {
    args.get(field).and_then(Value::as_bool).unwrap_or(false)
}

fn text(args: &Value, field: &str) -> String {
    let value = expand_repeats(&args[field]);
    value.as_str().unwrap_or("").to_owned()
}

/// Expands every `{"repeat": text, "n": times}` in the value.
pub(super) fn expand_repeats(value: &Value) -> Value {
    if let (Some(text), Some(times)) = (value["repeat"].as_str(), value["n"].as_u64()) {
        return Value::String(text.repeat(usize::try_from(times).unwrap_or(0)));
    }
    if let Some(items) = value.as_array() {
        return items.iter().map(expand_repeats).collect();
    }
    if let Some(fields) = value.as_object() {
        return fields.iter().map(|(name, value)| (name.clone(), expand_repeats(value))).collect();
    }
    value.clone()
}
