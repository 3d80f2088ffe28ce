//! Tests of matching volumes to claims.

use super::*;

#[test]
fn each_claim_matches_a_distinct_volume() {
    let volume = |name: &str, size: &str, reserved_for: Option<&str>| -> PersistentVolume {
        serde_json::from_value(serde_json::json!({
            "metadata": {"name": name},
            "spec": {"capacity": {"storage": size}, "claimRef": reserved_for.map(|name| serde_json::json!({"name": name}))},
        }))
        .expect("a volume")
    };
    let claim = |name: &str| -> PersistentVolumeClaim {
        serde_json::from_value(serde_json::json!({
            "metadata": {"name": name}, "spec": {"resources": {"requests": {"storage": "1Gi"}}},
        }))
        .expect("a claim")
    };
    let assign = |volumes: &[PersistentVolume], claims: &[&str]| -> Vec<String> {
        let claims: Vec<_> = claims.iter().map(|name| claim(name)).collect();
        let matched = match_claims_to_volumes(
            &claims.iter().collect::<Vec<_>>(),
            &volumes.iter().collect::<Vec<_>>(),
        );
        let name = |volume: Option<&PersistentVolume>| {
            volume.map_or("-".into(), |volume| volume.metadata.name.to_string())
        };
        matched.into_iter().map(name).collect()
    };
    let (large, small) = (volume("large", "9Gi", None), volume("small", "2Gi", None));
    assert_eq!(assign(&[large.clone(), small.clone()], &["b", "a", "c"]), ["large", "small", "-"]);
    assert_eq!(assign(&[small, volume("kept", "1Gi", Some("b"))], &["a", "b"]), ["small", "kept"]);
}

#[test]
fn volume_matches_by_size_class_modes_and_labels() {
    let volume: PersistentVolume = serde_json::from_value(serde_json::json!({
        "metadata": {"name": "disk", "labels": {"kind": "fast"}},
        "spec": {"capacity": {"storage": "10Gi"}, "accessModes": ["ReadWriteOnce"], "storageClassName": "manual"},
    }))
    .expect("a volume");
    let fits = |change: serde_json::Value| {
        let mut spec = serde_json::json!({
            "accessModes": ["ReadWriteOnce"], "storageClassName": "manual",
            "resources": {"requests": {"storage": "3Gi"}},
        });
        for (field, value) in change.as_object().expect("fields") {
            spec[field] = value.clone();
        }
        let claim = serde_json::from_value(serde_json::json!({"spec": spec})).expect("a claim");
        volume.fits(&claim)
    };
    assert!(fits(serde_json::json!({})));
    assert!(fits(serde_json::json!({"selector": {"matchLabels": {"kind": "fast"}}})));
    for other in [
        serde_json::json!({"resources": {"requests": {"storage": "11Gi"}}}),
        serde_json::json!({"storageClassName": ""}),
        serde_json::json!({"accessModes": ["ReadWriteMany"]}),
        serde_json::json!({"selector": {"matchLabels": {"kind": "slow"}}}),
        serde_json::json!({"volumeName": "another"}),
    ] {
        assert!(!fits(other.clone()), "{other}");
    }
}

#[test]
fn prebound_volume_matches_its_claim_regardless_of_class_and_selector() {
    let fits = |name: &str, size: &str| {
        let volume: PersistentVolume = serde_json::from_value(serde_json::json!({
            "spec": {"capacity": {"storage": "10Gi"}, "storageClassName": "manual",
                "claimRef": {"namespace": "shop", "name": "data"}},
        }))
        .expect("a volume");
        let claim = serde_json::from_value(serde_json::json!({
            "metadata": {"namespace": "shop", "name": name},
            "spec": {"resources": {"requests": {"storage": size}},
                "storageClassName": "standard", "selector": {"matchLabels": {"a": "b"}}},
        }));
        volume.fits(&claim.expect("a claim"))
    };
    assert!(fits("data", "10Gi"));
    assert!(!fits("data", "11Gi") && !fits("other", "10Gi"));
}
