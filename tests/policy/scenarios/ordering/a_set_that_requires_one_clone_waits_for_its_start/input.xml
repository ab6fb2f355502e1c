<!-- The dependent must wait until the parts of a clone run, and not only until the clone begins to start. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
    </nodes>
    <resources>
      <clone id="first">
        <primitive id="db" class="ocf" provider="test" type="Agent"/>
      </clone>
      <clone id="second">
        <meta_attributes id="second-meta">
          <nvpair id="second-meta-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <primitive id="spare" class="ocf" provider="test" type="Agent"/>
      </clone>
      <primitive id="app" class="ocf" provider="test" type="Agent"/>
    </resources>
    <constraints>
      <rsc_order id="o">
        <resource_set id="any" sequential="false" require-all="false">
          <resource_ref id="first"/>
          <resource_ref id="second"/>
        </resource_set>
        <resource_set id="then">
          <resource_ref id="app"/>
        </resource_set>
      </rsc_order>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
