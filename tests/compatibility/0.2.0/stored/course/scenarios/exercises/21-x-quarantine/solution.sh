kubectl label pods -l app=limited quarantine=true
