<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.2" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="o-cluster_property_set">
        <nvpair id="o-cluster_property_set-stonith-enabled" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="F" class="stonith" type="fence_x"/>
      <primitive id="M" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="M-meta_attributes">
          <nvpair id="M-meta_attributes-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="false" crmd="offline" join="down" expected="down">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="M" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="M_migrate_to_0" operation_key="M_migrate_to_0" operation="migrate_to" call-id="26" rc-code="0" op-status="0" interval="0" last-rc-change="1000" transition-key="26:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" transition-magic="0:0;26:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" migrate_source="n1" migrate_target="n2"/>
            <lrm_rsc_op id="M_last_0" operation_key="M_stop_0" operation="stop" call-id="27" rc-code="0" op-status="0" interval="0" last-rc-change="1002" transition-key="27:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" transition-magic="0:0;27:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="M" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="M_last_0" operation_key="M_monitor_0" operation="monitor" call-id="28" rc-code="0" op-status="0" interval="0" last-rc-change="5000" transition-key="28:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" transition-magic="0:0;28:1:0:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
