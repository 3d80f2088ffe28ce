//! `kubectl set image` and `rollout restart` on a StatefulSet or DaemonSet: changes one field of
//! its pod template.

use serde_json::{Value, json};

use crate::api::{Object, Str};

/// Where the templates of these kinds stand.
const TEMPLATE: &str = "/spec/template";

/// The object with another image; an empty `container` means all.
///
/// Errors: there is no such container.
pub(super) fn with_image(object: &Object, container: &Str, image: &Str) -> Result<Object, Str> {
    let mut json = object.to_json();
    let containers = json.pointer_mut(&format!("{TEMPLATE}/spec/containers"));
    let containers = containers.and_then(Value::as_array_mut).into_iter().flatten();
    let chosen = containers.filter(|it| container.is_empty() || it["name"] == container.as_str());
    if chosen.map(|it| it["image"] = image.as_str().into()).count() == 0 {
        return Err(format!("error: unable to find container named {container:?}").into());
    }
    read(object, json)
}

/// The object with one annotation more on its template.
///
/// Errors: the object has no template.
pub(super) fn with_annotation(object: &Object, name: &Str, value: &str) -> Result<Object, Str> {
    let mut json = object.to_json();
    let Some(template) = json.pointer_mut(TEMPLATE).filter(|it| it.is_object()) else {
        let kind = object.kind().plural();
        return Err(
            format!("error: {kind} {:?} restarting is not supported", object.meta().name).into()
        );
    };
    if template["metadata"]["annotations"].is_null() {
        template["metadata"]["annotations"] = json!({});
    }
    template["metadata"]["annotations"][name.as_str()] = value.into();
    read(object, json)
}

fn read(object: &Object, json: Value) -> Result<Object, Str> {
    Object::from_json(object.kind(), json).map_err(|error| error.to_string().into())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::api::Kind;

    #[test]
    fn an_image_and_an_annotation_change_and_nothing_else() {
        let json = json!({"metadata": {"name": "db"}, "spec": {"template": {"spec": {
            "containers": [{"name": "a", "image": "x:1", "tty": true}, {"name": "b", "image": "y:1"}]}}}});
        let set = Object::from_json(Kind::StatefulSet, json).expect("a StatefulSet");
        let new = with_image(&set, &"a".into(), &"x:2".into()).expect("a container a");
        let containers = new.to_json()["spec"]["template"]["spec"]["containers"].clone();
        assert_eq!((&containers[0]["image"], &containers[0]["tty"]), (&json!("x:2"), &json!(true)));
        assert_eq!(containers[1]["image"], "y:1");
        assert!(with_image(&set, &"c".into(), &"x:2".into()).is_err());
        let new = with_annotation(&set, &"at".into(), "now").expect("a template");
        assert_eq!(new.template().expect("it").metadata.annotations.get("at").expect("it"), "now");
    }
}
