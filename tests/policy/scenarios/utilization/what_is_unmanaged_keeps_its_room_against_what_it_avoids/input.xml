<!-- web should avoid db, so db is placed first. Only one of them fits, and web cannot leave. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-strategy" name="placement-strategy" value="balanced"/>
        <nvpair id="options-fencing" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha">
        <utilization id="alpha-capacity">
          <nvpair id="alpha-cpu" name="cpu" value="2"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="db" class="ocf" provider="test" type="Agent">
        <utilization id="db-load">
          <nvpair id="db-cpu" name="cpu" value="2"/>
        </utilization>
      </primitive>
      <primitive id="web" class="ocf" provider="test" type="Agent">
        <meta_attributes id="web-meta">
          <nvpair id="web-managed" name="is-managed" value="false"/>
        </meta_attributes>
        <utilization id="web-load">
          <nvpair id="web-cpu" name="cpu" value="1"/>
        </utilization>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="apart" rsc="web" with-rsc="db" score="-10"/>
      <rsc_location id="db-home" rsc="db" node="alpha" score="100"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" transition-key="1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" transition-magic="0:0;1:1:0:0a1b2c3d-0000-4000-8000-00000000abcd" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
